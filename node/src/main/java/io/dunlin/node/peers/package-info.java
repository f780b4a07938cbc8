/**
 * Gossip membership: the nodes and endpoints that other nodes announce, and the routes derived from them.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.peers;

import org.jspecify.annotations.NullMarked;
