/**
 * The stages of the packet pipeline and the table they consult: {@link io.dunlin.vxlan.IpCheck},
 * {@link io.dunlin.vxlan.ForwardingTable}, {@link io.dunlin.vxlan.VxlanEncap}, {@link io.dunlin.vxlan.VxlanDecap}, and
 * the replies that a node generates itself. A stage is a final class that processes the packets of a batch, and uses no
 * sockets, clocks or threads.
 *
 * <p><b>This package is low-level.</b> It is for programs that build a data path of their own.
 */
@NullMarked
package io.dunlin.vxlan;

import org.jspecify.annotations.NullMarked;
