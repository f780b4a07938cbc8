/** Tests of the taps, the rings and the pcapng stream, without a node. */
@NullMarked
package io.dunlin.node.packet.capture;

import org.jspecify.annotations.NullMarked;
