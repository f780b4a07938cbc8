/**
 * Allocation of subnets, addresses, VNIs and ports. {@link io.dunlin.ipam.Ipam} is the thread-safe allocator.
 * {@link io.dunlin.ipam.IpamState} is the underlying single-threaded state machine, which takes the time as input and
 * can therefore be driven by a replicated log.
 */
@NullMarked
package io.dunlin.ipam;

import org.jspecify.annotations.NullMarked;
