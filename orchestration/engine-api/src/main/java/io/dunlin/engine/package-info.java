/** Serves Docker's Engine API for an embedded swarm node. Start with {@link io.dunlin.engine.EngineApi}. */
@NullMarked
package io.dunlin.engine;

import org.jspecify.annotations.NullMarked;
