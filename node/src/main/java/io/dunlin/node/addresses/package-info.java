/**
 * Decentralized address allocation (IPAM) for clusters without managers: the allocation ledger, its state file, and the
 * protocol that nodes use to request addresses from each other.
 *
 * <p>This package is internal; the public API is {@code io.dunlin.node}. The types here are public only for use by the
 * node's other packages, and may change in any release.
 */
@NullMarked
package io.dunlin.node.addresses;

import org.jspecify.annotations.NullMarked;
