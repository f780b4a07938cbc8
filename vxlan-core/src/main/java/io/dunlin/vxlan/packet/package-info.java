/**
 * Packet batches, which devices, pipeline stages and sockets exchange, and the counters and drop reasons for their
 * packets.
 *
 * <p><b>This package is low-level.</b> It is for programs that build a data path of their own.
 */
@NullMarked
package io.dunlin.vxlan.packet;

import org.jspecify.annotations.NullMarked;
