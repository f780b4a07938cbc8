/** Executes the requests of the control API. There is one handler for each resource, and {@link io.dunlin.daemon.handlers.Routes} lists every request. */
@NullMarked
package io.dunlin.daemon.handlers;

import org.jspecify.annotations.NullMarked;
