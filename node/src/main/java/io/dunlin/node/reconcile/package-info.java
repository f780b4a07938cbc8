/**
 * Reconciles a node's networks, endpoints, services and published ports with their desired state. Both the daemon and
 * the embedded swarm node use this package.
 * <ol>
 *   <li>A source (the configuration file, a command, the swarm or a task) derives a new
 *       {@link io.dunlin.node.reconcile.DesiredState} from the current one. Every resource records its
 *       {@link io.dunlin.node.reconcile.Origin}, so that one source does not remove resources added by another.
 *   <li>{@link io.dunlin.node.reconcile.NetworkReconciler} computes the {@link io.dunlin.node.reconcile.StateDiff},
 *       removes obsolete resources and joins the missing networks. If that fails, it restores the previous state.
 *   <li>{@link io.dunlin.node.reconcile.loops.ReconcileLoop} creates each new endpoint, service and port in the
 *       background, and retries until it succeeds.
 * </ol>
 */
@NullMarked
package io.dunlin.node.reconcile;

import org.jspecify.annotations.NullMarked;
