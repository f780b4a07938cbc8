package io.dunlin.node.syntax;

import io.dunlin.common.text.Excerpt;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.node.AccessRule;
import io.dunlin.node.AccessRule.Kind;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpProtocol;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Parses and formats the text of an {@link AccessRule}. Text that could be read in two ways is rejected, because a
 * misread rule would allow or deny traffic without notice.
 */
public final class AccessRuleSyntax {
    private static final int ANY = 0;
    private static final int MAX_PORT = 65_535;

    private static final String OUTSIDE = "outside";
    static final String NOBODY = "nobody";

    /** The source that {@value #NOBODY} stands for. No endpoint or client has this address. */
    static final Cidr NO_SOURCE = PortOptionsParser.range("0.0.0.0/32");

    /** The limit for the input, which leaves space for the parts that the canonical form omits. */
    private static final int MAX_INPUT_LENGTH = 2 * AccessRule.MAX_LENGTH;

    /** Text that is more likely a mistyped address or port than the name of a service. */
    private static final Pattern NUMERIC = Pattern.compile("[0-9.]+");

    private static final Pattern UNBRACKETED_IPV6 = Pattern.compile("[0-9A-Fa-f.]*:[0-9A-Fa-f.]*:.*");
    private static final Pattern WITH_PREFIX = Pattern.compile("([^/]*/[0-9]+)(.*)");
    private static final Pattern PORTS_AND_PROTOCOL =
            Pattern.compile("(?::([0-9]{1,9})(?:-([0-9]{1,9}))?)?(?:/([A-Za-z]+))?");

    private AccessRuleSyntax() {}

    /** The constructor of a rule, which is not public. */
    public interface RuleFactory {
        AccessRule create(Kind kind, String name, @Nullable Cidr subnet, int protocol, int firstPort, int lastPort);
    }

    /** A parsed source, and the text that follows it. */
    private record Source(Kind kind, String name, @Nullable Cidr subnet, String rest) {}

    public static AccessRule parse(String text, RuleFactory factory) {
        if (text.length() > MAX_INPUT_LENGTH) {
            throw tooLong(text);
        }
        AccessRule rule;
        try {
            if (text.isEmpty() || !text.chars().allMatch(c -> c > ' ' && c <= '~' && c != ',')) {
                throw new IllegalArgumentException(
                        "expected one rule of printable ASCII characters without spaces or commas, such as api:5432");
            }
            rule = withPorts(source(text), factory);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid rule \"" + Excerpt.of(text) + "\": " + e.getMessage(), e);
        }
        if (rule.toString().length() > AccessRule.MAX_LENGTH) {
            throw tooLong(text);
        }
        return rule;
    }

    private static IllegalArgumentException tooLong(String text) {
        return new IllegalArgumentException("rule \"" + Excerpt.of(text.substring(0, 40)) + "...\" has " + text.length()
                + " characters: expected at most " + AccessRule.MAX_LENGTH);
    }

    private static Source source(String text) {
        int equals = text.indexOf('=');
        if (equals < 0) {
            return bareSource(text);
        }
        String type = text.substring(0, equals).toLowerCase(Locale.ROOT);
        String value = text.substring(equals + 1);
        return switch (type) {
            case "service" -> named(Kind.SERVICE, type, value);
            case "endpoint" -> named(Kind.ENDPOINT, type, value);
            case "label" -> label(value);
            case "subnet" -> subnet(value);
            default ->
                throw new IllegalArgumentException("unknown source \"" + Excerpt.of(type)
                        + "=\": expected service=NAME, endpoint=NAME, label=KEY=VALUE, subnet=CIDR or outside");
        };
    }

    private static Source bareSource(String text) {
        String name = text.substring(0, endOfName(text, 0));
        if (name.equalsIgnoreCase(OUTSIDE)) {
            return new Source(Kind.OUTSIDE, "", null, text.substring(name.length()));
        }
        if (name.equalsIgnoreCase(NOBODY)) {
            if (!name.equals(text)) {
                throw new IllegalArgumentException(
                        "nobody takes no port or protocol: for a service with that name, write service=nobody");
            }
            return new Source(Kind.SUBNET, "", NO_SOURCE, "");
        }
        boolean isNumeric = NUMERIC.matcher(name).matches();
        if (text.startsWith("[") || UNBRACKETED_IPV6.matcher(text).matches() || (isNumeric && name.contains("."))) {
            return subnet(text);
        }
        if (isNumeric || name.isEmpty()) {
            throw new IllegalArgumentException(
                    "expected a source before the port, as in api:5432; for a service with a numeric name, write service=NAME");
        }
        return named(Kind.SERVICE, "service", text);
    }

    private static Source named(Kind kind, String what, String text) {
        String name = text.substring(0, endOfName(text, 0));
        LegalName.check(what, name);
        return new Source(kind, name.toLowerCase(Locale.ROOT), null, text.substring(name.length()));
    }

    /** Parses a label. Its key may contain any character but "=", and its value ends at the first colon or slash. */
    private static Source label(String text) {
        int equals = text.indexOf('=');
        if (equals <= 0) {
            throw new IllegalArgumentException("expected label=KEY=VALUE, such as label=team=ops");
        }
        int end = endOfName(text, equals);
        return new Source(Kind.LABEL, text.substring(0, end), null, text.substring(end));
    }

    private static Source subnet(String text) {
        if (text.startsWith("[")) {
            int close = text.indexOf(']');
            if (close < 0) {
                throw new IllegalArgumentException("expected a closing bracket, as in [fd00::/64]:5432");
            }
            return subnet(text.substring(1, close), text.substring(close + 1));
        }
        Matcher withPrefix = WITH_PREFIX.matcher(text);
        if (withPrefix.matches()) {
            return subnet(withPrefix.group(1), withPrefix.group(2));
        }
        if (UNBRACKETED_IPV6.matcher(text).matches()) {
            // In fd00::1:80, the last group could be a port.
            throw new IllegalArgumentException(
                    "expected an IPv6 address with a prefix length or in brackets, such as fd00::/64 or [fd00::1]:5432");
        }
        int end = endOfName(text, 0);
        return subnet(text.substring(0, end), text.substring(end));
    }

    private static Source subnet(String range, String rest) {
        return new Source(Kind.SUBNET, "", PortOptionsParser.range(range), rest);
    }

    private static int endOfName(String text, int from) {
        int end = from;
        while (end < text.length() && text.charAt(end) != ':' && text.charAt(end) != '/') {
            end++;
        }
        return end;
    }

    private static AccessRule withPorts(Source source, RuleFactory factory) {
        Matcher rest = PORTS_AND_PROTOCOL.matcher(source.rest());
        if (!rest.matches()) {
            throw new IllegalArgumentException("unexpected \"" + Excerpt.of(source.rest())
                    + "\" after the source: expected [:PORT[-PORT]][/tcp|udp|sctp|icmp]");
        }
        int first = rest.group(1) == null ? 0 : port(rest.group(1));
        int last = rest.group(2) == null ? first : port(rest.group(2));
        int protocol = rest.group(3) == null ? ANY : protocol(rest.group(3));
        if (last < first) {
            throw new IllegalArgumentException(
                    "the port range " + first + "-" + last + " is empty: expected the lower port first");
        }
        if (protocol == IpProtocol.ICMP && first != 0) {
            throw new IllegalArgumentException("ICMP has no ports: remove the port, or choose tcp, udp or sctp");
        }
        return factory.create(source.kind(), source.name(), source.subnet(), protocol, first, last);
    }

    private static int port(String digits) {
        int port = Integer.parseInt(digits);
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException("port " + port + " is out of range: expected 1 to " + MAX_PORT);
        }
        return port;
    }

    private static int protocol(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "tcp" -> IpProtocol.TCP;
            case "udp" -> IpProtocol.UDP;
            case "sctp" -> IpProtocol.SCTP;
            case "icmp" -> IpProtocol.ICMP;
            default ->
                throw new IllegalArgumentException(
                        "unknown protocol \"" + Excerpt.of(name) + "\": expected tcp, udp, sctp or icmp");
        };
    }

    public static String format(
            Kind kind, String name, @Nullable Cidr subnet, int protocol, int firstPort, int lastPort) {
        if (NO_SOURCE.equals(subnet) && protocol == ANY && firstPort == 0) {
            return NOBODY;
        }
        boolean needsBrackets = subnet != null && !subnet.base().isIpv4() && firstPort != 0;
        String source = switch (kind) {
            case SERVICE ->
                name.equals(OUTSIDE)
                                || name.equals(NOBODY)
                                || NUMERIC.matcher(name).matches()
                        ? "service=" + name
                        : name;
            case ENDPOINT -> "endpoint=" + name;
            case LABEL -> "label=" + name;
            case SUBNET -> needsBrackets ? "[" + subnet + "]" : String.valueOf(subnet);
            case OUTSIDE -> OUTSIDE;
        };
        String ports = firstPort == 0 ? "" : ":" + firstPort + (lastPort == firstPort ? "" : "-" + lastPort);
        return source
                + ports
                + switch (protocol) {
                    case IpProtocol.TCP -> "/tcp";
                    case IpProtocol.UDP -> "/udp";
                    case IpProtocol.SCTP -> "/sctp";
                    case IpProtocol.ICMP -> "/icmp";
                    default -> "";
                };
    }
}
