/** The fixtures that start hosts, JVMs and nodes for a test. {@link io.dunlin.interop.lab.Lab} is the entry point. */
@NullMarked
package io.dunlin.interop.lab;

import org.jspecify.annotations.NullMarked;
