package io.dunlin.daemon.config;

import io.dunlin.common.text.Excerpt;
import io.dunlin.common.text.GoDuration;
import io.dunlin.common.text.Utf8Text;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.GatewayRules;
import io.dunlin.node.KeysConfig;
import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.PortPolicy;
import io.dunlin.node.RemoteSpec;
import io.dunlin.node.reconcile.DesiredNetwork;
import io.dunlin.node.reconcile.Origin;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.settings.ValueRules;
import io.dunlin.node.settings.ValueType;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.overlay.input.OneLine;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Parses a node's YAML configuration file into a {@link NodePlan}. */
public final class NodeFile {
    /** This repeats {@code DockerPlugin.RUN}, because the agent reads these files without that class. */
    private static final Path DOCKER_RUN = Path.of("/run");

    private static final SecureRandom RANDOM = new SecureRandom();

    /**
     * The maximum key rotation interval, chosen so that adding it to the current time in milliseconds cannot overflow.
     */
    private static final Duration MAX_KEY_INTERVAL = Duration.ofMillis(Long.MAX_VALUE / 2);

    private final String file;
    private final Function<String, IpAddress> interfaces;
    private final PathResolver files;

    private NodeFile(String file, Function<String, IpAddress> interfaces) {
        this.file = file;
        this.interfaces = interfaces;
        this.files = PathResolver.of(file);
    }

    /**
     * Reads and validates a configuration file and the files it refers to, without changing anything on the host.
     *
     * @throws BadInput if the file cannot be read or is invalid
     */
    public static NodePlan read(Path path) {
        return read(path, InterfaceAddress::require);
    }

    /**
     * Reads and validates a configuration file, using the given lookup for interface addresses.
     *
     * @param interfaces returns the address of an interface that the file names as the data-path address
     */
    public static NodePlan read(Path path, Function<String, IpAddress> interfaces) {
        return parse(path.toString(), text(path), interfaces);
    }

    /**
     * Like {@link #read(Path)}, for the agent's file. Replicas can share it, because it may omit the name of the node. An
     * endpoint in it may be the JVM itself, which needs no TUN device.
     */
    public static NodePlan readShared(Path path, String defaultName) {
        String file = path.toString();
        var plan = new NodeFile(file, InterfaceAddress::require)
                .node(YamlReader.read(file, text(path)), Optional.of(defaultName));
        PlanCheck.check(plan);
        return plan;
    }

    /**
     * Returns whether the file contains only comments, and therefore configures no node. The default file installed by
     * the distribution package is an example. Returns false for an empty file, which may have been truncated by a crash
     * and must be rejected as invalid.
     *
     * @throws BadInput if the file cannot be read
     */
    public static boolean hasOnlyComments(Path path) {
        List<String> lines = text(path)
                .lines()
                .map(String::strip)
                .filter(line -> !line.isEmpty())
                .toList();
        return !lines.isEmpty() && lines.stream().allMatch(line -> line.startsWith("#"));
    }

    /** Parses and validates the text of a configuration file, as {@link #read} does. */
    public static NodePlan parse(String file, String text) {
        return parse(file, text, InterfaceAddress::require);
    }

    private static NodePlan parse(String file, String text, Function<String, IpAddress> interfaces) {
        var plan = new NodeFile(file, interfaces).node(YamlReader.read(file, text), Optional.empty());
        PlanCheck.checkFile(plan);
        return plan;
    }

    /** Returns the commented example file that {@code overlay-node run --help} shows. It contains every key. */
    public static String reference() {
        try (var in = NodeFile.class.getResourceAsStream("node.yaml")) {
            return new String(
                    Objects.requireNonNull(in, "resource node.yaml is missing").readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static String text(Path path) {
        byte[] bytes;
        if (Files.isDirectory(path)) {
            throw new BadInput(path + " is a directory: --config expects a configuration file");
        }
        try (var in = Files.newInputStream(path)) {
            bytes = in.readNBytes(YamlReader.MAX_BYTES + 1);
        } catch (IOException e) {
            throw new BadInput(
                    Files.exists(path)
                            ? "cannot read " + path + ": " + OneLine.reason(e)
                            : path + ": no such file (overlay-node run --help shows an example)",
                    e);
        }
        if (bytes.length > YamlReader.MAX_BYTES) {
            throw new BadInput(
                    path + " is larger than " + YamlReader.MAX_BYTES + " bytes, the limit for a configuration file");
        }
        return BadInput.validated(() -> Utf8Text.decode(bytes, line -> path + ":" + line + ": "))
                .toString();
    }

    private NodePlan node(YamlNode.Mapping document, Optional<String> defaultName) {
        var top = new MappingReader(
                file,
                "",
                document,
                "keys",
                "pools",
                "names",
                "gateway",
                "control",
                "engineApi",
                "metrics",
                "ui",
                "docker",
                "liveRestore",
                "associations",
                "networks");
        String name =
                defaultName.isPresent() && !top.has("node") ? defaultName.get() : top.name("node", "node", "host1");
        var path = top.mapping("dataPath", "{address: 192.168.39.1}");
        Settings settings = settings(top, path, name);
        var _ = BadInput.validated(
                path.location(),
                () -> Optional.ofNullable(NodeOptions.of(settings).reachedAt(NodeConfig.of(settings))));
        var networks = top
                .mappings(
                        "networks",
                        "{name: backend, vni: 4096, subnets: [10.0.0.0/24]}",
                        "name",
                        "vni",
                        "subnets",
                        "encrypted",
                        "plaintext",
                        "internal",
                        "multicast",
                        "gateway",
                        "egress",
                        "mtu",
                        "endpoints",
                        "remotes",
                        "services")
                .stream()
                .map(this::network)
                .toList();
        Optional<Path> control = top.optional("control", "/run/dunlin/host1.sock", files::generatedFile);
        // Only validate the address here; NodePlan.metrics() parses it again when it is needed.
        var _ = top.optional("metrics", "127.0.0.1:9464", ListenAddress::parse);
        // Only validate the web UI address here; NodePlan.ui() parses it again when it is needed.
        var _ = top.optional("ui", "127.0.0.1:8642", ListenAddress::parse);
        // NodePlan parses the next two values again, too.
        var _ = top.optional("liveRestore", "true", ValueType::parseBoolean);
        var _ = top.optional("engineApi", "false", EngineApiSetting::parse);
        var associations = AssociationReader.read(top, RANDOM::nextLong, files);
        Optional<Path> docker = top.optional("docker", "true", NodeFile::docker).flatMap(Function.identity());
        return new NodePlan(
                top.location(),
                document.settings("networks"),
                settings,
                control,
                associations,
                networks,
                Stream.concat(
                                files.warnings().stream(),
                                networks.stream().flatMap(each -> ServiceTypos.warnings(each).stream()))
                        .toList(),
                docker);
    }

    private Settings settings(MappingReader top, MappingReader dataPath, String name) {
        IpAddress address = dataPath.required(
                "address",
                NodeSettings.DATA_PATH.example(),
                text -> InterfaceAddress.isName(text) ? interfaces.apply(text) : IpAddress.parse(text));
        Settings settings = Settings.NONE.with(NodeSettings.NAME, name).with(NodeSettings.DATA_PATH, address);
        settings = top.addTo(dataPath.addTo(settings));
        if (top.has("gossip")) {
            settings = GossipReader.addTo(settings, top, files);
        }
        if (top.has("relay")) {
            settings = top.mapping("relay", "{enabled: false}").addTo(settings);
        }
        if (top.has("links")) {
            settings = top.mapping("links", "{tlsListen: 443}").addTo(settings);
        }
        // A default port that the file spells out was chosen by the user, like any other port.
        if (settings.has(NodeSettings.PORT) && settings.get(NodeSettings.PORT) == NodeConfig.VXLAN_PORT
                || top.has("gossip") && GossipReader.namesDefaultPort(top)) {
            settings = settings.with(NodeSettings.PORTS, PortPolicy.FIXED);
        }
        return settings.with(
                        NodeSettings.GATEWAY, GatewayReader.read(top, "gateway").orElse(GatewayRules.DEFAULT))
                .with(NodeSettings.KEYS, keys(top, settings.getOrNull(NodeSettings.GOSSIP), files))
                .with(NodeSettings.POOLS, PoolsReader.read(top, files))
                .with(NodeSettings.NAMES, NamesReader.read(top));
    }

    private static KeysConfig keys(MappingReader top, @Nullable GossipConfig gossip, PathResolver files) {
        if (!top.has("keys")) {
            return KeysConfig.DEFAULT;
        }
        var from = top.mapping("keys", "{every: 12h}", "every", "ringFile");
        if (gossip == null || gossip.keyRing() == null) {
            throw new BadInput(from.location()
                    + "key rotation requires encrypted gossip: add \"keyFile\" to \"gossip\", or remove \"keys\"");
        }
        Duration every = from.optional("every", "12h", GoDuration::parse)
                .orElse(KeysConfig.DEFAULT.rotation().interval());
        if (every.compareTo(MAX_KEY_INTERVAL) > 0) {
            throw new BadInput(
                    from.location() + "\"every\" is too long: the maximum is " + MAX_KEY_INTERVAL.toHours() + "h");
        }
        var ringFile = from.optional("ringFile", "/var/lib/dunlin/ring", files::stateFile);
        return BadInput.validated(from.location(), () -> {
            KeysConfig keys = KeysConfig.DEFAULT.every(every);
            return ringFile.map(keys::ringFile).orElse(keys);
        });
    }

    /**
     * Parses the value of the {@code docker} key, and returns the Docker daemon's runtime directory, or empty if the
     * value is {@code false}.
     */
    private static Optional<Path> docker(String text) {
        if (text.startsWith("/")) {
            return Optional.of(Path.of(text));
        }
        boolean isEnabled = ValueType.asBoolean(text)
                .orElseThrow(() -> new IllegalArgumentException("\"" + Excerpt.of(text)
                        + "\": expected true, false, or the directory that contains docker.sock, such as /run"));
        return isEnabled ? Optional.of(DOCKER_RUN) : Optional.empty();
    }

    private DesiredNetwork network(MappingReader from) {
        String name = from.name("name", "network", "backend");
        @Nullable Vni vni = from.has("vni") ? new Vni(from.integer("vni", NetworkSpec.FIRST_VNI, 0, Vni::new)) : null;
        int mtu = from.integer("mtu", 1450, 0, NetworkSpec.named(name)::mtu);
        List<Cidr> subnets = from.list("subnets", "10.0.0.0/24", Cidr::parse);
        var encryption = encryption(from);
        boolean isInternal = from.flag("internal", false);
        var spec = BadInput.validated(
                from.location(), () -> new NetworkSpec(name, vni, subnets, encryption, isInternal, mtu));
        NetworkOptions options =
                from.flag("multicast", false) ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
        boolean hasGateway = from.flag("gateway", false);
        var endpoints = from
                .mappings(
                        "endpoints",
                        "{name: web.1, addresses: [10.0.0.2]}",
                        "name",
                        "addresses",
                        "namespace",
                        "pid",
                        "device",
                        "routes",
                        "gateway",
                        "egress",
                        "sendRate",
                        "receiveRate",
                        "service",
                        "weight",
                        "labels")
                .stream()
                .map(this::endpoint)
                .toList();
        var remotes = from
                .mappings(
                        "remotes",
                        "{name: web.2, addresses: [10.0.0.3], vtep: 192.168.39.2}",
                        "name",
                        "addresses",
                        "vtep",
                        "mac")
                .stream()
                .map(this::remote)
                .toList();
        return new DesiredNetwork(
                Origin.file(from.location()),
                spec,
                GatewayReader.read(from, "egress").map(options::egress).orElse(options),
                hasGateway,
                endpoints,
                remotes,
                ServicesReader.read(from),
                ServicesReader.published(from));
    }

    private static NetworkSpec.Encryption encryption(MappingReader from) {
        if (!from.flag("encrypted", true)) {
            throw new BadInput(
                    from.location() + "\"encrypted: false\" is not accepted: remove it, or write \"plaintext: true\""
                            + " if the network must send clear text");
        }
        if (!from.flag("plaintext", false)) {
            boolean isExplicit = from.has("encrypted") || from.has("plaintext");
            return isExplicit ? NetworkSpec.Encryption.REQUIRED : NetworkSpec.Encryption.DEFAULT;
        }
        if (from.has("encrypted")) {
            throw new BadInput(
                    from.location() + "\"encrypted\" and \"plaintext\" are mutually exclusive: remove one of them");
        }
        return NetworkSpec.Encryption.PLAINTEXT;
    }

    private DesiredNetwork.Endpoint endpoint(MappingReader from) {
        String name = from.name("name", "endpoint", "web.1");
        List<IpAddress> addresses = from.list("addresses", "10.0.0.2", IpAddress::parse);
        String device = from.optional("device", "eth0", Function.identity()).orElse(EndpointSpec.DEFAULT_DEVICE);
        List<Cidr> routes = from.list("routes", "0.0.0.0/0", Cidr::parse);
        var place = place(from);
        @Nullable
        String service = from.optional("service", "web", Function.identity()).orElse(null);
        int weight = from.integer("weight", 2, 1, EndpointSpec.named(name)::weight);
        var spec = BadInput.validated(
                from.location(), () -> new EndpointSpec(name, addresses, device, place, routes, service, weight));
        @Nullable
        Boolean gateway =
                from.optional("gateway", "true", ValueType::parseBoolean).orElse(null);
        Map<String, String> labels = from.strings("labels", "{team: ops}");
        return BadInput.validated(
                from.location(),
                () -> new DesiredNetwork.Endpoint(Origin.file(from.location()), spec, gateway, labels)
                        .limits(limits(from)));
    }

    private static EndpointOptions limits(MappingReader from) {
        EndpointOptions rates = EndpointOptions.DEFAULT
                .sendRate(from.optional("sendRate", "20Mbit", ValueRules::parseBitRate)
                        .orElse(0L))
                .receiveRate(from.optional("receiveRate", "20Mbit", ValueRules::parseBitRate)
                        .orElse(0L));
        return GatewayReader.read(from, "egress").map(rates::egress).orElse(rates);
    }

    private static EndpointSpec.Place place(MappingReader from) {
        if (from.has("pid") && from.has("namespace")) {
            throw new BadInput(
                    from.location() + "\"namespace\" and \"pid\" are mutually exclusive: remove one of them");
        }
        if (from.has("pid")) {
            int pid = from.integer("pid", 1234, 0);
            if (pid < 1) {
                throw new BadInput(from.location() + "invalid pid " + pid
                        + ": expected the ID of a running process, 1 or greater");
            }
            return new EndpointSpec.Place.NamespacePid(pid);
        }
        return from.<EndpointSpec.Place>optional(
                        "namespace", "/run/netns/web1", path -> new EndpointSpec.Place.NamespacePath(absolute(path)))
                .orElseGet(EndpointSpec.Place.OwnNamespace::new);
    }

    private static Path absolute(String path) {
        if (!path.startsWith("/")) {
            throw new IllegalArgumentException(
                    "\"" + path + "\" is not an absolute path (e.g. /run/netns/" + path + ")");
        }
        return Path.of(path);
    }

    private DesiredNetwork.Remote remote(MappingReader from) {
        String name = from.name("name", "endpoint", "web.2");
        List<IpAddress> addresses = from.list("addresses", "10.0.0.3", IpAddress::parse);
        var vtep = from.required("vtep", "192.168.39.2", IpAddress::parse);
        var mac = from.optional("mac", "\"02:42:0a:00:00:03\"", MacAddress::parse);
        var spec = BadInput.validated(from.location(), () -> new RemoteSpec(name, addresses, vtep, mac.orElse(null)));
        return new DesiredNetwork.Remote(Origin.file(from.location()), spec);
    }
}
