/** Compares user-space sockets on an overlay network with kernel sockets over a TUN device. */
@NullMarked
package io.dunlin.benchmarks.sockets;

import org.jspecify.annotations.NullMarked;
