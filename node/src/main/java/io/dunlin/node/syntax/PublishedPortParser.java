package io.dunlin.node.syntax;

import io.dunlin.common.text.Excerpt;
import io.dunlin.node.PortOptions;
import io.dunlin.node.PublishedPort;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Parses {@linkplain PublishedPort published ports} in the short and long syntax of Docker's {@code --publish}. */
public final class PublishedPortParser {
    private static final int MAX_PORT = 65_535;
    private static final String RANGE = "\\d{1,5}(?:-\\d{1,5})?";
    private static final String ADDRESS = "(?:(?<address>\\d+(?:\\.\\d+){3}|\\[[\\da-fA-F:.]+]):)?";

    private static final Pattern SHORT = Pattern.compile(
            ADDRESS + "(?:(?<published>" + RANGE + ")?:)?(?<target>" + RANGE + ")(?:/(?<protocol>\\w+))?");

    private static final Pattern PUBLISHED = Pattern.compile(ADDRESS + "(?<published>" + RANGE + ")");

    private static final Set<String> FIELDS = Set.of("published", "target", "protocol", "mode");

    private final String text;
    private PortOptions options = PortOptions.DEFAULT;

    public PublishedPortParser(String text) {
        this.text = text;
    }

    private IllegalArgumentException invalid(String reason) {
        return new IllegalArgumentException("published port \"" + Excerpt.of(text) + "\": " + reason);
    }

    public List<PublishedPort> read() {
        if (text.contains("=")) {
            return readLong();
        }
        Matcher parts = SHORT.matcher(text.toLowerCase(Locale.ROOT));
        if (!parts.matches()) {
            throw invalid(
                    "expected a form such as 8080:80, 192.0.2.1:8080:80 or 8000-8009:8000-8009, optionally with /udp"
                            + " or /sctp, or published=8080,target=80,protocol=tcp,mode=ingress");
        }
        return ports(
                parts.group("address"), parts.group("published"), parts.group("target"), parts.group("protocol"), null);
    }

    private List<PublishedPort> readLong() {
        Map<String, String> fields = new HashMap<>();
        for (String field : text.split(",", -1)) {
            String[] pair = field.strip().toLowerCase(Locale.ROOT).split("\\s*=\\s*", 2);
            boolean isOption = PortOptionsParser.FIELDS.contains(pair[0]);
            if (pair.length < 2 || !isOption && !FIELDS.contains(pair[0])) {
                throw invalid("invalid field \"" + Excerpt.of(field)
                        + "\": expected published=, target=, protocol=, mode=, proxy=, snat= or balancer=");
            }
            if (fields.put(pair[0], pair[1]) != null && !pair[0].equals(PortOptionsParser.BALANCER)) {
                throw invalid("field " + pair[0] + " is specified twice");
            }
            if (isOption) {
                addOption(pair[0], pair[1]);
            }
        }
        String target = fields.get("target");
        if (target == null) {
            throw invalid("missing mandatory field \"target\"");
        }
        if (!target.matches(RANGE)) {
            throw invalid("invalid target " + target + ": expected a port or a port range");
        }
        String published = fields.get("published");
        if (published == null) {
            return ports(null, null, target, fields.get("protocol"), fields.get("mode"));
        }
        Matcher parts = PUBLISHED.matcher(published);
        if (!parts.matches()) {
            throw invalid("invalid published value " + published
                    + ": expected a form such as 8080, 8000-8009 or 192.0.2.1:8080");
        }
        return ports(
                parts.group("address"), parts.group("published"), target, fields.get("protocol"), fields.get("mode"));
    }

    private void addOption(String field, String value) {
        try {
            options = PortOptionsParser.with(options, field, value);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("published port \"" + Excerpt.of(text) + "\": " + e.getMessage(), e);
        }
    }

    private List<PublishedPort> ports(
            @Nullable String address,
            @Nullable String published,
            String target,
            @Nullable String protocol,
            @Nullable String mode) {
        int[] from = published == null ? null : range(published);
        int[] to = range(target);
        if (from != null && from.length != to.length) {
            throw invalid(from.length + " published ports for " + to.length
                    + " target ports: the ranges must have the same length");
        }
        IpAddress hostAddress = address == null ? null : address(address);
        int number = protocol(protocol);
        boolean isOnHost = isOnHost(mode);
        return IntStream.range(0, to.length)
                .mapToObj(i ->
                        new PublishedPort(number, hostAddress, from == null ? 0 : from[i], to[i], isOnHost, options))
                .toList();
    }

    private int[] range(String ports) {
        String[] bounds = ports.split("-", -1);
        int first = Integer.parseInt(bounds[0]);
        int last = Integer.parseInt(bounds[bounds.length - 1]);
        if (first < 1 || last > MAX_PORT || first > last) {
            throw invalid("invalid port " + ports + ": expected 1 to " + MAX_PORT);
        }
        if (last - first >= PublishedPort.MAX_PER_SERVICE) {
            throw invalid(
                    "too many ports (" + (last - first + 1) + "): expected at most " + PublishedPort.MAX_PER_SERVICE);
        }
        return IntStream.rangeClosed(first, last).toArray();
    }

    private IpAddress address(String literal) {
        try {
            return IpAddress.parse(literal.startsWith("[") ? literal.substring(1, literal.length() - 1) : literal);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("published port \"" + Excerpt.of(text) + "\": " + e.getMessage(), e);
        }
    }

    private int protocol(@Nullable String name) {
        return switch (name) {
            case null -> IpProtocol.TCP;
            case "tcp" -> IpProtocol.TCP;
            case "udp" -> IpProtocol.UDP;
            case "sctp" -> IpProtocol.SCTP;
            default -> throw invalid("invalid protocol " + Excerpt.of(name) + ": expected tcp, udp or sctp");
        };
    }

    private boolean isOnHost(@Nullable String mode) {
        return switch (mode) {
            case null -> false;
            case "ingress" -> false;
            case "host" -> true;
            default -> throw invalid("invalid publish mode value " + mode + ": expected ingress or host");
        };
    }
}
