package io.dunlin.daemon.config;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.RelayOptions;
import io.dunlin.node.syntax.TypedAddress;
import java.math.BigDecimal;
import java.net.URI;
import java.net.URISyntaxException;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the settings for relaying and links, which the configuration file and the flags of {@code run} share. An
 * invalid value causes an {@link IllegalArgumentException}.
 */
public final class PathSettings {
    private static final int HTTPS_PORT = 443;
    private static final int MAX_PORT = 65_535;
    private static final Pattern RATE = Pattern.compile("(\\d{1,6}(?:\\.\\d{1,6})?) ?([kmg])bit(?:/s)?");

    private PathSettings() {}

    /** Applies the sections {@code relay} and {@code links} of a configuration file. */
    static NodeOptions read(MappingReader top, NodeOptions options) {
        return options.relay(top.has("relay") ? readRelay(top) : RelayOptions.DEFAULT)
                .links(top.has("links") ? readLinks(top) : LinkOptions.DEFAULT);
    }

    private static RelayOptions readRelay(MappingReader top) {
        var from = top.mapping("relay", "{enabled: false}", "enabled", "maxPairs", "maxRate");
        RelayOptions defaults = RelayOptions.DEFAULT;
        return from.optional("maxRate", "500Mbit", text -> withMaxRate(defaults, text))
                .orElse(defaults)
                .maxPairs(from.integer("maxPairs", 64, defaults.maxPairs(), defaults::maxPairs))
                .enabled(from.optional("enabled", "false", NodeFile::parseBoolean)
                        .orElse(true));
    }

    private static LinkOptions readLinks(MappingReader top) {
        var from = top.mapping("links", "{tlsListen: 443}", "tlsListen", "proxy");
        LinkOptions listening = from.optional("tlsListen", "443", text -> withTlsListen(LinkOptions.DEFAULT, text))
                .orElse(LinkOptions.DEFAULT);
        return from.optional("proxy", "http://proxy.example:3128", text -> withProxy(listening, text))
                .orElse(listening);
    }

    /** Turns relaying on or off, given {@code true} or {@code false}. */
    public static RelayOptions withEnabled(RelayOptions relay, String text) {
        return relay.enabled(NodeFile.parseBoolean(text));
    }

    /** Sets the rate limit from a bit rate such as {@code 500Mbit}. The prefixes are decimal. */
    public static RelayOptions withMaxRate(RelayOptions relay, String text) {
        Matcher rate = RATE.matcher(text.toLowerCase(Locale.ROOT));
        long bytesPerSecond = rate.matches()
                ? new BigDecimal(rate.group(1))
                                .scaleByPowerOfTen(3 * ("kmg".indexOf(rate.group(2)) + 1))
                                .longValue()
                        / Byte.SIZE
                : 0;
        if (bytesPerSecond == 0) {
            throw new IllegalArgumentException("\"" + text
                    + "\" is not a valid rate: expected a positive number with kbit, Mbit or Gbit, such as 500Mbit");
        }
        return relay.bytesPerSecond(bytesPerSecond);
    }

    /** Sets the TLS listen address from {@code PORT}, which selects all interfaces, or {@code HOST[:PORT]}. */
    public static LinkOptions withTlsListen(LinkOptions links, String text) {
        boolean isPort = text.matches("-?\\d{1,9}");
        int port = isPort
                ? Integer.parseInt(text)
                : TypedAddress.parse(text, HTTPS_PORT).port();
        if (port < 1 || port > MAX_PORT) {
            throw new IllegalArgumentException(
                    "\"" + text + "\" has an invalid port: expected 1 to " + MAX_PORT + ", usually " + HTTPS_PORT);
        }
        return links.tlsListen(isPort ? new HostPort("0.0.0.0", port).toString() : text);
    }

    /**
     * Sets the proxy from {@code none} or {@code http://HOST[:PORT]}. Credentials are refused, because other users can
     * read a command line, and usually the configuration file too.
     */
    public static LinkOptions withProxy(LinkOptions links, String text) {
        if (text.equals("none")) {
            return links.noProxy();
        }
        if (text.contains("@")) {
            throw new IllegalArgumentException("the URL contains credentials, which other users could read here:"
                    + " set it in the environment variable HTTPS_PROXY instead");
        }
        String invalid = "\"" + text + "\" is not a valid proxy: expected http://HOST[:PORT] or none";
        try {
            var url = new URI(text);
            if (!"http".equals(url.getScheme())
                    || url.getHost() == null
                    || url.getPort() == 0
                    || url.getPort() > MAX_PORT
                    || !text.matches("http://[^/?#]+/?")) {
                throw new IllegalArgumentException(invalid);
            }
        } catch (URISyntaxException e) {
            throw new IllegalArgumentException(invalid, e);
        }
        return links.proxy(text);
    }
}
