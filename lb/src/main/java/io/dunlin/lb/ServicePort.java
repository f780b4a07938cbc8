package io.dunlin.lb;

import io.dunlin.common.text.Excerpt;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Maps a port of a service's VIP to the port on which its backends listen.
 *
 * @param protocol {@link IpProtocol#TCP} or {@link IpProtocol#UDP}
 * @param port the port at the VIP, from 1 to 65535
 * @param target the port at the backends, from 1 to 65535
 */
public record ServicePort(int protocol, int port, int target) {
    static final int MAX = 65_535;

    private static final Pattern TEXT = Pattern.compile("(\\d{1,5})(?::(\\d{1,5}))?(?:/(tcp|udp))?");

    public ServicePort {
        if (protocol != IpProtocol.TCP && protocol != IpProtocol.UDP) {
            throw new IllegalArgumentException("invalid protocol " + protocol + " for port " + port + ": expected "
                    + IpProtocol.TCP + " (TCP) or " + IpProtocol.UDP + " (UDP)");
        }
        if (port < 1 || port > MAX || target < 1 || target > MAX) {
            throw new IllegalArgumentException("invalid port " + port + ":" + target + ": expected 1 to " + MAX);
        }
    }

    /** Returns a TCP port that is the same at the VIP and at the backends. */
    public static ServicePort tcp(int port) {
        return new ServicePort(IpProtocol.TCP, port, port);
    }

    /** Returns a UDP port that is the same at the VIP and at the backends. */
    public static ServicePort udp(int port) {
        return new ServicePort(IpProtocol.UDP, port, port);
    }

    /**
     * Parses {@code PORT[:TARGET][/tcp|/udp]}, for example {@code 80}, {@code 80:8080} (the backends listen on 8080),
     * {@code 53/udp} or {@code 53:5353/udp}.
     *
     * @throws IllegalArgumentException if the string is malformed or a port is out of range
     */
    public static ServicePort parse(String text) {
        Matcher matcher = TEXT.matcher(text.toLowerCase(Locale.ROOT));
        if (!matcher.matches()) {
            throw new IllegalArgumentException("invalid port \"" + Excerpt.of(text)
                    + "\": expected PORT[:TARGET][/tcp|/udp], such as 80, 80:8080 or 53/udp");
        }
        int port = Integer.parseInt(matcher.group(1));
        int target = matcher.group(2) == null ? port : Integer.parseInt(matcher.group(2));
        return new ServicePort("udp".equals(matcher.group(3)) ? IpProtocol.UDP : IpProtocol.TCP, port, target);
    }

    /** Returns the string representation of this port mapping, such as {@code 80:8080/tcp}. */
    @Override
    public String toString() {
        String ports = port == target ? Integer.toString(port) : port + ":" + target;
        return ports + (protocol == IpProtocol.UDP ? "/udp" : "/tcp");
    }

    /** Returns a copy with a different backend port. */
    public ServicePort to(int target) {
        return new ServicePort(protocol, port, target);
    }
}
