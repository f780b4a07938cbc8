/**
 * The server side of the control API, which the CLI uses to communicate with a running node.
 * {@link io.dunlin.daemon.api.ControlServer} describes how a request is served.
 *
 * <p>The message types are in the subpackages {@code request}, {@code spec} and {@code reply}, and the client is in
 * {@code client}. The request handlers are in {@code io.dunlin.daemon.handlers}, which depends on this package and not
 * the other way around.
 */
@NullMarked
package io.dunlin.daemon.api;

import org.jspecify.annotations.NullMarked;
