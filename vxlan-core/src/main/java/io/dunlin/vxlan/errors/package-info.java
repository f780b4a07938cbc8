/** Recognizes the errors of the operating system in the JDK's exceptions. */
@NullMarked
package io.dunlin.vxlan.errors;

import org.jspecify.annotations.NullMarked;
