@NullMarked
package io.dunlin.swarm.scheduler.plan;

import org.jspecify.annotations.NullMarked;
