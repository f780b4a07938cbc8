/**
 * The stages that a packet passes through in a node. Start with {@link io.dunlin.node.path.OutboundPath} and
 * {@link io.dunlin.node.path.InboundPath}. This code runs on worker threads and does not allocate per packet. The
 * stages read their tables from immutable snapshots.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.path;

import org.jspecify.annotations.NullMarked;
