/** Runs tasks as programs on the host. The entry point is {@link io.dunlin.runners.programs.Programs}. */
@NullMarked
package io.dunlin.runners.programs;

import org.jspecify.annotations.NullMarked;
