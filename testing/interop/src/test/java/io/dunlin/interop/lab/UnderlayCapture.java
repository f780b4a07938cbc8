package io.dunlin.interop.lab;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Await;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/**
 * Records an underlay interface with tcpdump, and reports what an eavesdropper could learn about the programs. Any TCP or
 * UDP packet that does not belong to the nodes is a leak.
 */
public final class UnderlayCapture {
    /** The text that fills the programs' messages. */
    public static final String MARKER = "plaintext-marker-of-a-test";

    /** The leak that a packet with the {@link #MARKER} is. */
    public static final String PLAINTEXT = "plaintext";

    private static final String END_OF_CAPTURE = "end-of-capture";
    private static final int PCAP_FILE_HEADER = 24;
    private static final int PCAP_RECORD_HEADER = 16;
    private static final int PCAP_CAPTURED_LENGTH = 8;
    private static final int ETHER_TYPE = 12;
    private static final int ETHERNET_HEADER = 14;
    private static final int IPV4 = 0x0800;
    private static final int IPV6 = 0x86dd;
    private static final int IPV4_PROTOCOL = 9;
    private static final int IPV4_DESTINATION = 16;
    private static final int IPV6_NEXT_HEADER = 6;
    private static final int IPV6_HEADER = 40;
    private static final int TCP = 6;
    private static final int UDP = 17;
    private static final int UDP_HEADER = 8;
    private static final int VXLAN_HEADER = 8;
    private static final int VXLAN_FLAGS = 0x0800_0000;
    private static final int OVERLAY_FIRST_OCTET = 10;
    private static final int GOSSIP_PORT = 7946;
    private static final int DATA_PATH_PORT = 4789;
    private static final int PATH_PROBE_PORT = 7784;
    private static final int FIRST_FREE_PORT = 46_000;
    private static final int LAST_FREE_PORT = 46_999;

    private final Lab lab;
    private final String namespace;
    private final String destination;
    private final Set<Integer> ports;
    private final Path file;
    private final Child tcpdump;
    private final Set<String> leaks = new TreeSet<>();
    private long encryptedBytes;

    private UnderlayCapture(Lab lab, String namespace, String device, String destination, Set<Integer> ports) {
        Lab.assumeNamespaces("tcpdump");
        this.lab = lab;
        this.namespace = namespace;
        this.destination = destination;
        this.ports = ports;
        file = lab.directory().resolve(namespace + ".pcap");
        tcpdump = lab.startIn(
                namespace,
                "tcpdump on " + namespace,
                List.of("tcpdump", "-Z", "root", "-i", device, "-B", "65536", "-U", "-w", file.toString()));
        tcpdump.awaitLine("listening on");
    }

    /** Starts to capture all traffic between the given host and the others, and among the others. */
    public static UnderlayCapture betweenHosts(Lab lab, Host any, Set<Integer> applicationPorts) {
        return new UnderlayCapture(lab, NamespaceLab.SWITCH, "br0", any.address(), applicationPorts);
    }

    /** Starts to capture the traffic between the processes of one host. */
    public static UnderlayCapture withinHost(Lab lab, Host host, Set<Integer> applicationPorts) {
        return new UnderlayCapture(lab, host.name(), "lo", host.address(), applicationPorts);
    }

    /**
     * Ends the capture, and asserts that it has no leaks but at least as much ESP as the programs have sent. The second
     * condition shows that the capture was on their path.
     */
    public void assertOnlyEncrypted(long applicationBytes) throws IOException {
        assertThat(stop()).as("leaks on the underlay").isEmpty();
        assertThat(encryptedBytes).as("bytes of ESP on the underlay").isGreaterThan(applicationBytes);
    }

    /** Ends the capture and returns its leaks. The test fails if tcpdump has missed a packet. */
    public Set<String> stop() throws IOException {
        // tcpdump discards its buffer when it is stopped, so the file is read up to a last datagram first.
        lab.namespaces()
                .run(namespace, "bash", "-c", "echo " + END_OF_CAPTURE + " >/dev/udp/" + destination + "/9")
                .orFail();
        try (InputStream in = Files.newInputStream(file)) {
            long position = PCAP_FILE_HEADER;
            read(in, PCAP_FILE_HEADER, position);
            for (String text = ""; !text.contains(END_OF_CAPTURE); ) {
                position += PCAP_RECORD_HEADER;
                int length = ByteBuffer.wrap(read(in, PCAP_RECORD_HEADER, position))
                        .order(ByteOrder.nativeOrder())
                        .getInt(PCAP_CAPTURED_LENGTH);
                position += length;
                byte[] frame = read(in, length, position);
                text = new String(frame, ISO_8859_1);
                if (text.contains(MARKER)) {
                    leaks.add(PLAINTEXT);
                }
                if (!text.contains(END_OF_CAPTURE)) {
                    inspect(ByteBuffer.wrap(frame), "");
                }
            }
        }
        tcpdump.terminate();
        assertThat(tcpdump.output().lines()).contains("0 packets dropped by kernel");
        return leaks;
    }

    /** Reads the next bytes as soon as the file has grown to the given size. */
    private byte[] read(InputStream in, int length, long size) throws IOException {
        Await.await(tcpdump::output, () -> file.toFile().length() >= size);
        return in.readNBytes(length);
    }

    private void inspect(ByteBuffer frame, String where) {
        int type = frame.getChar(ETHER_TYPE);
        ByteBuffer packet = from(frame, ETHERNET_HEADER);
        if (type == IPV4) {
            if (packet.get(IPV4_DESTINATION) == OVERLAY_FIRST_OCTET) {
                leaks.add("overlay address" + where);
            }
            inspectSegment(packet.get(IPV4_PROTOCOL), from(packet, (packet.get(0) & 0xf) * 4), where);
        } else if (type == IPV6) {
            inspectSegment(packet.get(IPV6_NEXT_HEADER), from(packet, IPV6_HEADER), where);
        }
    }

    private void inspectSegment(int protocol, ByteBuffer segment, String where) {
        if (protocol != TCP && protocol != UDP) {
            return;
        }
        int source = segment.getChar(0);
        int target = segment.getChar(2);
        if (ports.contains(source) || ports.contains(target)) {
            leaks.add("port " + (ports.contains(source) ? source : target) + where);
        } else if (!isNodePort(source) && !isNodePort(target)) {
            leaks.add("unexpected port " + Math.min(source, target) + where);
        }
        if (protocol == TCP && target == DATA_PATH_PORT) {
            encryptedBytes += segment.limit(); // This is a bulk link.
        }
        // Nodes that share a host use any free port, so tunnels are recognized by their first word.
        if (protocol == UDP && segment.limit() >= UDP_HEADER + VXLAN_HEADER + ETHERNET_HEADER) {
            ByteBuffer payload = from(segment, UDP_HEADER);
            if (payload.getInt(0) == VXLAN_FLAGS) {
                inspect(from(payload, VXLAN_HEADER), " inside VXLAN");
            } else if (payload.getInt(0) < 0) {
                // The SPIs of a node have their high bit set.
                encryptedBytes += payload.limit();
            }
        }
    }

    private static boolean isNodePort(int port) {
        return port == GOSSIP_PORT
                || port == DATA_PATH_PORT
                || port == PATH_PROBE_PORT
                || (port >= FIRST_FREE_PORT && port <= LAST_FREE_PORT);
    }

    private static ByteBuffer from(ByteBuffer buffer, int offset) {
        return buffer.slice(offset, buffer.limit() - offset);
    }
}
