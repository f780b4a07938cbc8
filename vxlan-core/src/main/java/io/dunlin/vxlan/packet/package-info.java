/**
 * Packet batches, which devices, pipeline stages and sockets exchange, and the counters and drop reasons for their
 * packets.
 */
@NullMarked
package io.dunlin.vxlan.packet;

import org.jspecify.annotations.NullMarked;
