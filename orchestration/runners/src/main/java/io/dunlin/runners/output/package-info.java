/**
 * Reads and trims the stored output of a program task. The entry point is {@link io.dunlin.runners.output.OutputLog}.
 */
@NullMarked
package io.dunlin.runners.output;

import org.jspecify.annotations.NullMarked;
