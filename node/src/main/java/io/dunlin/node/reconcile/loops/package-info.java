/**
 * Reconciliation loops for individual resources: endpoints whose workloads start, stop and restart, published ports,
 * and services that wait for address allocation.
 */
@NullMarked
package io.dunlin.node.reconcile.loops;

import org.jspecify.annotations.NullMarked;
