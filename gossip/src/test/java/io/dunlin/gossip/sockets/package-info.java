@NullMarked
package io.dunlin.gossip.sockets;

import org.jspecify.annotations.NullMarked;
