@NullMarked
package io.dunlin.swarm.tasks.agent;

import org.jspecify.annotations.NullMarked;
