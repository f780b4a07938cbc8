/** The HTTP server of the Engine API: connections, their limits, and the relay to the engine of the host. */
@NullMarked
package io.dunlin.engine.server;

import org.jspecify.annotations.NullMarked;
