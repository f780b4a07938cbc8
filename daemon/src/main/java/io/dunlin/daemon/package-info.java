/** Runs the daemon of {@code overlay-node run} inside an application. Start with {@link io.dunlin.daemon.Daemon}. */
@NullMarked
package io.dunlin.daemon;

import org.jspecify.annotations.NullMarked;
