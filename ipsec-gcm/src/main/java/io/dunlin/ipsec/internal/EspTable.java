package io.dunlin.ipsec.internal;

import io.dunlin.ipsec.SaKey;
import io.dunlin.ipsec.Spi;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.ArrayList;
import java.util.List;

/**
 * Formats security associations, <em>including their keys</em>, so that Wireshark can decrypt a packet capture. The
 * output is in the format of Wireshark's ESP SA table (a profile's {@code esp_sa} file, or {@code -o 'uat:esp_sa:…'}).
 * Show it only at a user's explicit request.
 *
 * <p>Wireshark 4.0 does not support extended sequence numbers. It decrypts the packets, but reports every ICV as
 * invalid if ICV checking is enabled.
 */
public final class EspTable {
    private static final String ALGORITHM = "AES-GCM with 16 octet ICV [RFC4106]";

    private EspTable() {}

    /**
     * Returns one Wireshark ESP SA table row for each of a node's security associations. The rows have no line
     * terminators.
     */
    public static List<String> lines(IpAddress node, SecurityAssociations associations) {
        var lines = new ArrayList<String>();
        for (var each : associations.outbound()) {
            lines.add(line(node, each.vtep(), each.sa().spi(), each.sa().key()));
        }
        for (var each : associations.inbound()) {
            lines.add(line(each.vtep(), node, each.sa().spi(), each.sa().key()));
        }
        return List.copyOf(lines);
    }

    private static String line(IpAddress from, IpAddress to, Spi spi, SaKey key) {
        return "\"" + (from.isIpv4() ? "IPv4" : "IPv6") + "\",\"" + from + "\",\"" + to + "\",\"" + spi + "\",\""
                + ALGORITHM + "\",\"" + key.reveal() + "\",\"NULL\",\"\"";
    }
}
