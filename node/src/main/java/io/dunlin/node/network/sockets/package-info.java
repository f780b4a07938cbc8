/** Connects the user-space socket stacks of endpoints to their network's names and routes, and drains them. */
@NullMarked
package io.dunlin.node.network.sockets;

import org.jspecify.annotations.NullMarked;
