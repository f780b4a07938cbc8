/**
 * Decentralized address allocation (IPAM) for clusters without managers: the allocation ledger, its state file, and the
 * protocol that nodes use to request addresses from each other.
 */
@NullMarked
package io.dunlin.node.state.addresses;

import org.jspecify.annotations.NullMarked;
