/** Tests of {@code Socket}, {@code ServerSocket} and {@code DatagramSocket} under the agent, and their programs. */
@NullMarked
package io.dunlin.interop.sockets;

import org.jspecify.annotations.NullMarked;
