package io.dunlin.node.managers;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.links.HttpProxy;
import io.dunlin.links.LinkSettings;
import io.dunlin.node.LinkOptions;
import io.dunlin.vxlan.io.linux.internal.VmClock;

/** Resolves a node's {@link LinkOptions}, for its links and for its connections to the managers. */
public final class LinkSetup {
    private static final PrintableLog LOG = PrintableLog.of(LinkSetup.class);

    private LinkSetup() {}

    /**
     * Returns the settings, with the proxy of this process's environment or system properties if the options select it.
     *
     * @throws IllegalArgumentException if the configured proxy's URL is invalid
     */
    public static LinkSettings of(LinkOptions options) {
        HttpProxy proxy = options.usesEnvironmentProxy()
                ? HttpProxy.fromEnvironment(System.getenv())
                        .or(() -> HttpProxy.fromProperties(System.getProperties()))
                        .orElse(null)
                : options.proxy().map(url -> HttpProxy.parse(url, "")).orElse(null);
        return new LinkSettings(options.tlsListen().orElse(null), proxy, VmClock.generation(LOG::warn));
    }
}
