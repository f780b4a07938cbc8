/**
 * Multicast and broadcast: which endpoints and nodes are members of which groups (docs/adr/0053).
 * {@link io.dunlin.node.state.multicast.GroupSnooper} learns local memberships from IGMP and MLD,
 * {@link io.dunlin.node.state.multicast.GroupDirectory} exchanges them through gossip, and the data path reads the
 * result from the {@link io.dunlin.node.state.multicast.GroupTable}. The stage that copies packets is in the package
 * {@code packet.path}.
 */
@NullMarked
package io.dunlin.node.state.multicast;

import org.jspecify.annotations.NullMarked;
