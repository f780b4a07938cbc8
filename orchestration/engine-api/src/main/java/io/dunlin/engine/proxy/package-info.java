/** The client of the host's container engine, which answers every request that is not about the swarm. */
@NullMarked
package io.dunlin.engine.proxy;

import org.jspecify.annotations.NullMarked;
