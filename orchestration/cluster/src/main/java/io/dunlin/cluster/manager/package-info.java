/**
 * The managers and workers of a running swarm. {@link io.dunlin.cluster.manager.Manager} replicates the cluster state
 * and admits nodes, {@link io.dunlin.cluster.manager.JoinClient} joins a swarm, and
 * {@link io.dunlin.cluster.manager.Worker} receives a node's assignments.
 */
@NullMarked
package io.dunlin.cluster.manager;

import org.jspecify.annotations.NullMarked;
