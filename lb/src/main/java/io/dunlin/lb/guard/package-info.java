/** Detects the misuse of objects that are not thread-safe. Not exported. */
@NullMarked
package io.dunlin.lb.guard;

import org.jspecify.annotations.NullMarked;
