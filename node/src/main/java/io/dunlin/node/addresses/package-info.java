/**
 * Decentralized address allocation (IPAM) for clusters without managers: the allocation ledger, its state file, and the
 * protocol by which nodes request addresses from each other.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.addresses;

import org.jspecify.annotations.NullMarked;
