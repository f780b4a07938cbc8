/**
 * Formats control API replies as text. Scripts parse the output of the {@code ls} commands, so its format must not
 * change.
 */
@NullMarked
package io.dunlin.cli.output;

import org.jspecify.annotations.NullMarked;
