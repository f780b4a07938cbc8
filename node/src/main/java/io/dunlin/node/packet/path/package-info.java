/**
 * The stages that a packet passes through in a node. Start with {@link io.dunlin.node.packet.path.OutboundPath} and
 * {@link io.dunlin.node.packet.path.InboundPath}. This code runs on worker threads and does not allocate per packet.
 * The stages read their tables from immutable snapshots.
 */
@NullMarked
package io.dunlin.node.packet.path;

import org.jspecify.annotations.NullMarked;
