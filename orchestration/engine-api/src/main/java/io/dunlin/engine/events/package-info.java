/** Serves {@code /events}: the swarm's events, merged with those of the host's engine. */
@NullMarked
package io.dunlin.engine.events;

import org.jspecify.annotations.NullMarked;
