/** Tasks that are programs of the host: {@link io.dunlin.runners.programs.Programs} runs them. */
@NullMarked
package io.dunlin.runners.programs;

import org.jspecify.annotations.NullMarked;
