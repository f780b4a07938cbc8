package io.dunlin.node;

import io.dunlin.gossip.transport.HostPort;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Settings for the TCP links between a node that cannot be dialed and other members. Immutable; each setter returns a
 * modified copy.
 */
public final class LinkOptions {
    /** The defaults: no TLS port, and the proxy in {@code HTTPS_PROXY}, or else in the property {@code https.proxyHost}. */
    public static final LinkOptions DEFAULT = new LinkOptions(null, null, true);

    private static final int HTTPS_PORT = 443;

    private final @Nullable HostPort tlsListen;
    private final @Nullable String proxy;
    private final boolean usesEnvironment;

    private LinkOptions(@Nullable HostPort tlsListen, @Nullable String proxy, boolean usesEnvironment) {
        this.tlsListen = tlsListen;
        this.proxy = proxy;
        this.usesEnvironment = usesEnvironment;
    }

    /**
     * Also accepts links over TLS, for nodes whose network allows only HTTPS.
     *
     * @param address {@code HOST:PORT}, or {@code HOST} for port 443
     * @throws IllegalArgumentException if the address has neither form
     */
    public LinkOptions tlsListen(String address) {
        return new LinkOptions(HostPort.parse(address, HTTPS_PORT), proxy, usesEnvironment);
    }

    /** Returns the address on which the node accepts links over TLS, if there is one. */
    public Optional<HostPort> tlsListen() {
        return Optional.ofNullable(tlsListen);
    }

    /**
     * Sets the HTTP CONNECT proxy through which the node may dial links, in place of the environment's.
     *
     * @param url {@code http://[USER:PASSWORD@]HOST[:PORT]}
     */
    public LinkOptions proxy(String url) {
        return new LinkOptions(tlsListen, Objects.requireNonNull(url), false);
    }

    /** Returns the URL that was set with {@link #proxy(String)}, <em>including its password</em>. */
    public Optional<String> proxy() {
        return Optional.ofNullable(proxy);
    }

    /** Dials links without a proxy, whatever the environment says. */
    public LinkOptions noProxy() {
        return new LinkOptions(tlsListen, null, false);
    }

    /** Returns whether the environment variables or the system properties select the proxy. */
    public boolean usesEnvironmentProxy() {
        return usesEnvironment;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LinkOptions that
                && Objects.equals(tlsListen, that.tlsListen)
                && Objects.equals(proxy, that.proxy)
                && usesEnvironment == that.usesEnvironment;
    }

    @Override
    public int hashCode() {
        return Objects.hash(tlsListen, proxy, usesEnvironment);
    }

    /** Describes the options without the proxy's URL, which may contain a password. */
    @Override
    public String toString() {
        return "TLS port " + (tlsListen == null ? "none" : tlsListen) + ", proxy "
                + (usesEnvironment ? "from the environment" : proxy == null ? "none" : "configured");
    }
}
