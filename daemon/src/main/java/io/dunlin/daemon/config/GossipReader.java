package io.dunlin.daemon.config;

import io.dunlin.common.text.Excerpt;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.TableLimits;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.vxlan.wire.IpAddress;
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

    private GossipReader() {}

    static Settings addTo(Settings settings, MappingReader top, PathResolver files) {
        var from = section(top);
        GossipConfig gossip = read(from, settings.get(NodeSettings.NAME), settings.get(NodeSettings.DATA_PATH), files);
        return from.addTo(settings).with(NodeSettings.GOSSIP, gossip);
    }

    private static GossipConfig read(MappingReader from, String node, IpAddress dataPath, PathResolver files) {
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
                "label",
                "compression");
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
                        "\"" + Excerpt.of(text) + "\" is not a valid profile: expected one of lan, wan, local");
        };
    }
}
