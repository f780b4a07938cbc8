package io.dunlin.nio.datagram;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.SocketAddress;
import org.jspecify.annotations.Nullable;

/**
 * The private fields of {@code java.net} that the JDK's own socket adaptor uses. They are accessible only if that
 * package is open to this module, as it is under the agent.
 *
 * @param noDelegate the argument for which the constructor of {@link DatagramSocket} opens no socket
 * @param capacity the number of bytes that a packet can receive
 * @param length the number of bytes that a packet holds
 */
record JavaNetAccess(SocketAddress noDelegate, VarHandle capacity, VarHandle length) {
    /** Null if the fields are not accessible. */
    static final @Nullable JavaNetAccess INSTANCE = find();

    private static @Nullable JavaNetAccess find() {
        if (!DatagramSocket.class.getModule().isOpen("java.net", JavaNetAccess.class.getModule())) {
            return null;
        }
        try {
            var sockets = MethodHandles.privateLookupIn(DatagramSocket.class, MethodHandles.lookup());
            var packets = MethodHandles.privateLookupIn(DatagramPacket.class, MethodHandles.lookup());
            return new JavaNetAccess(
                    (SocketAddress)
                            sockets.findStaticVarHandle(DatagramSocket.class, "NO_DELEGATE", SocketAddress.class)
                                    .get(),
                    packets.findVarHandle(DatagramPacket.class, "bufLength", int.class),
                    packets.findVarHandle(DatagramPacket.class, "length", int.class));
        } catch (ReflectiveOperationException e) {
            return null; // This JDK has other fields, so the callers use only the public API.
        }
    }
}
