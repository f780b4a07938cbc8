@NullMarked
package io.dunlin.swarm.tasks.orchestrator;

import org.jspecify.annotations.NullMarked;
