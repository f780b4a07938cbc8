package io.dunlin.daemon.config;

import io.dunlin.common.text.GoDuration;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** Reads the {@code gossip} section of the configuration file. */
final class GossipReader {
    /**
     * The literal wildcard addresses. Only these are checked here; a host name that resolves to a wildcard address is
     * detected at startup.
     */
    private static final List<String> UNSPECIFIED = List.of("0.0.0.0", "::");

    private static final Duration MAX_GRACE_PERIOD = Duration.ofHours(1);

    private GossipReader() {}

    static GossipConfig read(MappingReader top, String node, IpAddress dataPath, PathResolver files) {
        var from = section(top);
        var listen = from.optional("listen", "192.168.39.1:7946", GossipReader::listenAddress)
                .orElseGet(() -> new HostPort(dataPath.toString(), GossipConfig.DEFAULT_PORT));
        var advertise = from.optional("advertise", "203.0.113.1:7946", text -> TypedAddress.parse(text, 0));
        if (advertise.isEmpty() && UNSPECIFIED.contains(listen.host())) {
            throw new BadInput(from.location() + "the listen address is a wildcard (" + listen
                    + "): set \"advertise\" to the address that other nodes should use (e.g. advertise: " + dataPath
                    + ")");
        }
        var join = from.list("join", "192.168.39.2:7946", text -> TypedAddress.parse(text, GossipConfig.DEFAULT_PORT));
        var keys = from.optional("keyFile", "/etc/dunlin/cluster.keys", file -> KeyFileReader.read(files.secret(file)));
        var profile = from.optional("profile", "lan", GossipReader::profile).orElseGet(Profile::lan);
        String label = from.optional("label", "production", Function.identity()).orElse("");
        boolean compression = from.flag("compression", true);
        return BadInput.validated(
                from.location(),
                () -> new GossipConfig(
                        node,
                        listen,
                        advertise.orElse(null),
                        join,
                        profile,
                        label,
                        keys.orElse(null),
                        compression,
                        Bytes.EMPTY,
                        GossipConfig.DEFAULT_PROTOCOL,
                        TableLimits.DEFAULT,
                        false));
    }

    private static MappingReader section(MappingReader top) {
        return top.mapping(
                "gossip",
                "{join: [192.168.39.2]}",
                "listen",
                "advertise",
                "join",
                "keyFile",
                "profile",
                "gracePeriod",
                "cluster",
                "label",
                "compression");
    }

    /** Applies the keys of the section that are options of the node, and not of the protocol. */
    static NodeOptions apply(MappingReader top, NodeOptions options) {
        if (!top.has("gossip")) {
            return options;
        }
        var from = section(top);
        NodeOptions named =
                from.optional("cluster", "production", options::clusterName).orElse(options);
        return from.optional("gracePeriod", "30s", text -> named.gracePeriod(GoDuration.parse(text, MAX_GRACE_PERIOD)))
                .orElse(named);
    }

    /** Returns whether the listen address explicitly includes the default port. */
    static boolean namesDefaultPort(MappingReader top) {
        return section(top)
                .optional("listen", "192.168.39.1:7946", text -> TypedAddress.parse(text, 0))
                .filter(listen -> listen.port() == GossipConfig.DEFAULT_PORT)
                .isPresent();
    }

    private static HostPort listenAddress(String text) {
        return TypedAddress.parse(text, GossipConfig.DEFAULT_PORT);
    }

    private static Profile profile(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "lan" -> Profile.lan();
            case "wan" -> Profile.wan();
            case "local" -> Profile.local();
            default ->
                throw new IllegalArgumentException(
                        "\"" + text + "\" is not a valid profile: expected one of lan, wan, local");
        };
    }
}
