/**
 * Decides whether a running task may receive traffic, and on which ports. {@link io.dunlin.swarm.readiness.TaskHealth}
 * runs the task's health checks, and {@link io.dunlin.swarm.readiness.ServicePorts} finds the ports that it listens on.
 */
@NullMarked
package io.dunlin.swarm.readiness;

import org.jspecify.annotations.NullMarked;
