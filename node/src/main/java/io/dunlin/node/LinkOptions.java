package io.dunlin.node;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Settings for the TCP links between a node that cannot be dialed and other members. Immutable; each setter returns a
 * modified copy.
 */
public final class LinkOptions {
    /** The defaults: no TLS port, and the proxy in {@code HTTPS_PROXY}, or else in the property {@code https.proxyHost}. */
    public static final LinkOptions DEFAULT = new LinkOptions(Settings.NONE);

    final Settings settings;

    LinkOptions(Settings settings) {
        this.settings = settings;
    }

    /**
     * Also accepts links over TLS, for nodes whose network allows only HTTPS.
     *
     * @param address {@code HOST:PORT}, or {@code HOST} for port 443
     * @throws IllegalArgumentException if the address has neither form
     */
    public LinkOptions tlsListen(String address) {
        return new LinkOptions(
                settings.with(NodeSettings.TLS_LISTEN, HostPort.parse(address, NodeSettings.HTTPS_PORT)));
    }

    /** Returns the address on which the node accepts links over TLS, if there is one. */
    public Optional<HostPort> tlsListen() {
        return Optional.ofNullable(settings.getOrNull(NodeSettings.TLS_LISTEN));
    }

    /**
     * Sets the HTTP CONNECT proxy through which the node may dial links, in place of the environment's.
     *
     * @param url {@code http://[USER:PASSWORD@]HOST[:PORT]}
     */
    public LinkOptions proxy(String url) {
        return new LinkOptions(settings.with(NodeSettings.PROXY, url));
    }

    /** Returns the URL that was set with {@link #proxy(String)}, <em>including its password</em>. */
    public Optional<String> proxy() {
        return Optional.ofNullable(settings.getOrNull(NodeSettings.PROXY))
                .filter(url -> !url.equals(NodeSettings.NO_PROXY));
    }

    /** Dials links without a proxy, whatever the environment says. */
    public LinkOptions noProxy() {
        return proxy(NodeSettings.NO_PROXY);
    }

    /** Returns whether the environment variables or the system properties select the proxy. */
    public boolean usesEnvironmentProxy() {
        return !settings.has(NodeSettings.PROXY);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof LinkOptions that && settings.equals(that.settings);
    }

    @Override
    public int hashCode() {
        return settings.hashCode();
    }

    /** Describes the options without the proxy's URL, which may contain a password. */
    @Override
    public String toString() {
        return settings.toString();
    }
}
