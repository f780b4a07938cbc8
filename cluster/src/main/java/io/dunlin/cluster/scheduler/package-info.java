/**
 * The scheduler, which assigns the tasks of services to nodes. It is a pure function: the same nodes, services and
 * tasks yield the same plan.
 */
@NullMarked
package io.dunlin.cluster.scheduler;

import org.jspecify.annotations.NullMarked;
