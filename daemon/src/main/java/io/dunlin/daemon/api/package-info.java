/**
 * The server side of the control API, through which commands talk to a running node. {@link io.dunlin.daemon.api.ControlServer} describes how a
 * request is served.
 *
 * <p>The messages are in the subpackages {@code request}, {@code spec} and {@code reply}, and the client is in {@code client}. The code that executes
 * requests is in {@code io.dunlin.daemon.handlers}, which depends on this package and not the other way around.
 */
@NullMarked
package io.dunlin.daemon.api;

import org.jspecify.annotations.NullMarked;
