package io.dunlin.vxlan.io.linux.internal;

import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import io.dunlin.vxlan.io.linux.LinuxException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;

/**
 * Disables transmit checksum offload on an interface, like {@code ethtool -K DEVICE tx off}, so that the kernel
 * computes checksums itself. This is needed for interfaces that advertise the offload but never perform it.
 *
 * <p>A veth is such an interface. Its packets stay in memory, so it leaves TCP and UDP checksums partial, even inside
 * the kernel's VXLAN frames, and a user-space peer receives packets with invalid checksums. Dunlin nodes complete them
 * (docs/adr/0007), but other programs may not.
 */
public final class TransmitChecksums {
    /** The ethtool ioctl request number, from linux/sockios.h. */
    private static final long SIOCETHTOOL = 0x8946;

    /**
     * The ethtool command that sets transmit checksum offload. Its argument is a {@code struct ethtool_value}, which
     * consists of a 32-bit command and a 32-bit value (linux/ethtool.h).
     */
    private static final int ETHTOOL_STXCSUM = 0x17;

    private static final long ETHTOOL_VALUE_BYTES = 8;

    /**
     * The size of a {@code struct ifreq}: a 16-byte interface name followed by a union, which holds a pointer for
     * ethtool requests (linux/if.h).
     */
    private static final long IFREQ_BYTES = 40;

    private static final int IFREQ_NAME = 16;

    private TransmitChecksums() {}

    /**
     * Disables the offload for {@code device} in the calling thread's namespace. This also disables segmentation
     * offload.
     *
     * @throws IllegalArgumentException if the name is not a valid interface name
     * @throws LinuxException if the interface does not exist, or CAP_NET_ADMIN is missing
     */
    public static void turnOff(String device) throws LinuxException {
        byte[] name = device.getBytes(StandardCharsets.US_ASCII);
        if (name.length == 0 || name.length >= IFREQ_NAME) {
            throw new IllegalArgumentException("invalid device name \"" + device + "\": expected 1 to 15 characters");
        }
        var state = new CallState();
        int socket = LinuxException.check(
                SocketCalls.socket(state, SocketCalls.AF_INET, SocketCalls.SOCK_DGRAM | SocketCalls.SOCK_CLOEXEC, 0),
                "socket",
                device);
        try (var arena = Arena.ofConfined()) {
            var value = arena.allocate(ETHTOOL_VALUE_BYTES, JAVA_INT.byteAlignment());
            value.set(JAVA_INT, 0, ETHTOOL_STXCSUM);
            value.set(JAVA_INT, JAVA_INT.byteSize(), 0);
            var request = arena.allocate(IFREQ_BYTES, ADDRESS.byteAlignment());
            request.asSlice(0, name.length).copyFrom(MemorySegment.ofArray(name));
            request.set(ADDRESS, IFREQ_NAME, value);
            LinuxException.check(FileCalls.ioctl(state, socket, SIOCETHTOOL, request), "ioctl SIOCETHTOOL", device);
        } finally {
            FileCalls.close(socket);
        }
    }
}
