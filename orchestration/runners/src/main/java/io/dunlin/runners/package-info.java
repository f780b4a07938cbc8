/** Runs a swarm's tasks as programs or containers on an embedded node. Start with {@link io.dunlin.runners.TaskRunners}. */
@NullMarked
package io.dunlin.runners;

import org.jspecify.annotations.NullMarked;
