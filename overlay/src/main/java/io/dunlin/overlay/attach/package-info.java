/**
 * Puts one program on a network of the cluster that it has joined. The library, the Java agent and the commands
 * {@code forward}, {@code proxy} and {@code connect} all do so with {@link io.dunlin.overlay.attach.Member}.
 */
@NullMarked
package io.dunlin.overlay.attach;

import org.jspecify.annotations.NullMarked;
