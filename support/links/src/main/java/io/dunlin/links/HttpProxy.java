package io.dunlin.links;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.streams.ProxyExclusions;
import java.net.InetAddress;
import java.net.URLDecoder;
import java.util.Base64;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Properties;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP proxy that supports the CONNECT method, with the hosts for which it is not used. Immutable. Neither
 * {@link #toString} nor any error message contains the credentials.
 */
public final class HttpProxy {
    private static final PrintableLog LOG = PrintableLog.of(HttpProxy.class);
    private static final int DEFAULT_PORT = 80;
    private static final String EXPECTED = "expected http://[USER:PASSWORD@]HOST[:PORT]";

    private final HostPort address;
    private final @Nullable String authorization;
    private final ProxyExclusions exclusions;

    private HttpProxy(HostPort address, @Nullable String authorization, ProxyExclusions exclusions) {
        this.address = address;
        this.authorization = authorization;
        this.exclusions = exclusions;
    }

    /**
     * Parses a proxy's URL.
     *
     * @param url {@code [http://][USER:PASSWORD@]HOST[:PORT]}, where the credentials may be percent-encoded
     * @param noProxy the hosts to dial only directly, separated by commas: domain names, which include their
     *     subdomains, addresses and CIDR ranges, or {@code *}. A name or an address may have a port
     * @throws IllegalArgumentException if the URL has another form
     */
    public static HttpProxy parse(String url, String noProxy) {
        String rest = url.strip();
        if (rest.matches("(?s)[A-Za-z][A-Za-z0-9]*://.*")) {
            String scheme = rest.substring(0, rest.indexOf(':')).toLowerCase(Locale.ROOT);
            if (!scheme.equals("http")) {
                throw new IllegalArgumentException(
                        "unsupported proxy scheme \"" + Excerpt.of(scheme) + "\": " + EXPECTED);
            }
            rest = rest.substring("http://".length());
        }
        int at = rest.lastIndexOf('@');
        try {
            return new HttpProxy(
                    HostPort.parse(rest.substring(at + 1).replaceFirst("/$", ""), DEFAULT_PORT),
                    at < 0 ? null : basic(rest.substring(0, at)),
                    ProxyExclusions.parse(noProxy));
        } catch (IllegalArgumentException _) {
            // The cause is omitted, because it quotes a part of the URL, which may be a misplaced password.
            throw new IllegalArgumentException("invalid proxy URL: " + EXPECTED);
        }
    }

    /** Returns the value of the Proxy-Authorization header (RFC 7617). */
    private static String basic(String userInfo) {
        String decoded = URLDecoder.decode(userInfo.replace("+", "%2B"), UTF_8);
        String pair = userInfo.contains(":") ? decoded : decoded + ":";
        return "Basic " + Base64.getEncoder().encodeToString(pair.getBytes(UTF_8));
    }

    /**
     * Returns the proxy that {@code HTTPS_PROXY} and {@code NO_PROXY}, or their lowercase forms, describe. An unusable
     * value is logged and ignored, because it may be meant for other programs.
     */
    public static Optional<HttpProxy> fromEnvironment(Map<String, String> environment) {
        String url = variable(environment, "HTTPS_PROXY");
        if (url.isBlank()) {
            return Optional.empty();
        }
        try {
            return Optional.of(parse(url, variable(environment, "NO_PROXY")));
        } catch (IllegalArgumentException e) {
            LOG.warn("HTTPS_PROXY is ignored: {}", e.getMessage());
            return Optional.empty();
        }
    }

    /**
     * Returns the proxy that the JDK's properties {@code https.proxyHost}, {@code https.proxyPort} and
     * {@code http.nonProxyHosts} describe. An unusable value is logged and ignored.
     */
    public static Optional<HttpProxy> fromProperties(Properties properties) {
        String host = properties.getProperty("https.proxyHost", "").strip();
        if (host.isEmpty()) {
            return Optional.empty();
        }
        try {
            int port = Integer.parseInt(
                    properties.getProperty("https.proxyPort", "443").strip());
            String excluded = properties.getProperty("http.nonProxyHosts", "").replace('|', ',');
            return Optional.of(new HttpProxy(HostPort.parse(host, port), null, ProxyExclusions.parse(excluded)));
        } catch (IllegalArgumentException _) {
            LOG.warn("https.proxyHost is ignored: expected a host name or an address, and a number in https.proxyPort");
            return Optional.empty();
        }
    }

    private static String variable(Map<String, String> environment, String name) {
        String value = environment.getOrDefault(name, "");
        return value.isBlank() ? environment.getOrDefault(name.toLowerCase(Locale.ROOT), "") : value;
    }

    public HostPort address() {
        return address;
    }

    /**
     * Returns whether the proxy may be used to reach {@code target}. A proxy on another host never serves loopback,
     * which would mean that host.
     */
    public boolean serves(HostPort target) {
        return !exclusions.contains(target) && (!isLoopback(target) || isLoopback(address));
    }

    private static boolean isLoopback(HostPort where) {
        InetAddress literal = where.address().getAddress();
        return literal == null ? where.host().equalsIgnoreCase("localhost") : literal.isLoopbackAddress();
    }

    @Nullable
    String authorization() {
        return authorization;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof HttpProxy that
                && address.equals(that.address)
                && Objects.equals(authorization, that.authorization)
                && exclusions.equals(that.exclusions);
    }

    @Override
    public int hashCode() {
        return Objects.hash(address, exclusions);
    }

    @Override
    public String toString() {
        return "http://" + address;
    }
}
