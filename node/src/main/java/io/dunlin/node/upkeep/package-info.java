/**
 * Reconciliation loops for individual resources: endpoints whose workloads start, stop and restart, published ports,
 * and services that wait for address allocation.
 *
 * <p>This package is internal and may change in any version.
 */
@NullMarked
package io.dunlin.node.upkeep;

import org.jspecify.annotations.NullMarked;
