/**
 * Address allocation (IPAM) in clusters without managers. Each host allocates from its own share of a subnet, and gains
 * addresses by a transfer from one host, or by a claim that every host answers.
 * {@link io.dunlin.node.state.addresses.AddressProtocol} lists the steps.
 */
@NullMarked
package io.dunlin.node.state.addresses;

import org.jspecify.annotations.NullMarked;
