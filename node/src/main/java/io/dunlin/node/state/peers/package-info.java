/** Gossip membership: the nodes and endpoints that other nodes announce, and the routes derived from them. */
@NullMarked
package io.dunlin.node.state.peers;

import org.jspecify.annotations.NullMarked;
