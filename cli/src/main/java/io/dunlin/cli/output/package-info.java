/** Formats the replies of the control API as text. Scripts parse the output of the {@code ls} commands, so its form must not change. */
@NullMarked
package io.dunlin.cli.output;

import org.jspecify.annotations.NullMarked;
