/**
 * The build steps that shorten the start of the agent (docs/adr/0072) and of commands (docs/adr/0132). The classes named
 * {@code …Task} are Ant tasks, which run inside Maven's JVM.
 */
@NullMarked
package io.dunlin.classfiles;

import org.jspecify.annotations.NullMarked;
