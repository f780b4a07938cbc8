/**
 * Routes the sockets of {@code java.net}: {@link java.net.Socket}, {@link java.net.ServerSocket} and
 * {@link java.net.DatagramSocket}, and with them everything that is built on these classes.
 * {@link io.dunlin.agent.sockets.SocketPatches} lists the JDK methods that are patched.
 */
@NullMarked
package io.dunlin.agent.sockets;

import org.jspecify.annotations.NullMarked;
