/**
 * The {@code overlay-node} command line, with one class per command. A command returns its exit code. An error that the
 * user can correct is a {@link io.dunlin.overlay.input.BadInput}, which is reported as one line on standard error with
 * exit code 2.
 */
@NullMarked
package io.dunlin.cli;

import org.jspecify.annotations.NullMarked;
