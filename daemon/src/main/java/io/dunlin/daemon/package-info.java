/** Embeds the {@code overlay-node run} daemon in an application. The entry point is {@link io.dunlin.daemon.Daemon}. */
@NullMarked
package io.dunlin.daemon;

import org.jspecify.annotations.NullMarked;
