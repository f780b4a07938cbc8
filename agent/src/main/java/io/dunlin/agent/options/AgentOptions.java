package io.dunlin.agent.options;

import io.dunlin.agent.endpoint.NamePolicy;
import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.agent.log.Console;
import io.dunlin.common.text.Excerpt;
import io.dunlin.common.text.GoDuration;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.settings.Setting;
import io.dunlin.node.settings.Settings;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.MemberValues;
import io.dunlin.overlay.ready.PortCheck;
import io.dunlin.overlay.ready.ReadinessCheck;
import io.dunlin.overlay.ready.UrlCheck;
import io.dunlin.overlay.settings.NetworkSettings;
import io.dunlin.overlay.settings.Wording;
import io.dunlin.vxlan.wire.Cidr;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * The agent's validated options. Parsing touches neither files nor the network.
 *
 * @param name the name of the endpoint and of the node
 * @param network the network to attach to
 * @param join the members or managers to join through, as {@code HOST[:PORT]}. The default port depends on which they are
 * @param service the service that the endpoint is a backend of
 * @param ready the evidence that the application is ready
 * @param access the access rules of the JVM, and the labels of the endpoint
 * @param names the further host names that belong to the overlay
 * @param encryption whether the network must be encrypted
 * @param hasMulticast whether the network must carry multicast and broadcast
 * @param keyFile the cluster's gossip keys
 * @param tokenFile a swarm's join token. Without {@code state}, the node is temporary
 * @param state the directory for the swarm membership, or for the addresses that this node allocates
 * @param config the node's configuration file
 * @param address the underlay address or interface, with the gossip port or 0
 * @param statusPort where to serve the probes and metrics on the host's network
 * @param subnets the network's subnets, which apply if this JVM creates it
 * @param host how the JVM uses the host's networks
 * @param cipherDirectory a further directory in which to look for ipsec-mb
 * @param waitLimit how long to wait for the endpoint to become usable, and at the exit for a peer that has stopped reading
 * @param log the least severe messages to print
 * @param node the options that are {@linkplain NodeSettings settings of the node}
 */
public record AgentOptions(
        Optional<String> name,
        Optional<String> network,
        List<String> join,
        Optional<String> service,
        Optional<ReadinessCheck> ready,
        AccessOptions access,
        NamePolicy names,
        NetworkSpec.Encryption encryption,
        boolean hasMulticast,
        Optional<Path> keyFile,
        Optional<Path> tokenFile,
        Optional<Path> state,
        Optional<Path> config,
        Optional<HostPort> address,
        Optional<HostPort> statusPort,
        List<Cidr> subnets,
        HostPolicy host,
        Optional<Path> cipherDirectory,
        Optional<Duration> waitLimit,
        Console.Level log,
        Settings node) {
    private static final String MANAGERS_DECIDE = "a swarm's managers decide this";

    /**
     * Parses the options of the {@code -javaagent} flag and the {@code DUNLIN_*} environment variables.
     *
     * @throws BadInput if an option is invalid, or contradicts another
     */
    public static AgentOptions parse(String flag, Map<String, String> environment) {
        var values = new OptionValues(flag, environment);
        var options = new AgentOptions(
                values.one(Option.NAME, text -> MemberValues.hostName("endpoint", text)),
                values.one(Option.NETWORK, MemberValues::network),
                values.all(Option.JOIN, MemberValues::member),
                values.one(Option.SERVICE, text -> MemberValues.hostName("service", text)),
                values.one(Option.READY, AgentOptions::readinessCheck),
                AccessOptions.parse(values),
                NameOptions.parse(values),
                encryption(values),
                values.isTrue(Option.MULTICAST),
                values.one(Option.KEY_FILE, AgentOptions::secretFile),
                values.one(Option.TOKEN_FILE, AgentOptions::secretFile),
                values.one(Option.STATE, AgentOptions::path),
                values.one(Option.CONFIG, AgentOptions::path),
                values.one(Option.ADDRESS, MemberValues::address),
                values.one(Option.STATUS_PORT, AgentOptions::listenAddress),
                values.all(Option.SUBNET, Cidr::parse),
                HostOptions.parse(values),
                values.one(Option.CIPHER_DIRECTORY, AgentOptions::path),
                values.one(Option.WAIT, AgentOptions::duration),
                values.one(Option.LOG, AgentOptions::level).orElse(Console.Level.WARN),
                nodeSettings(values));
        options.checkCombination(values);
        return options;
    }

    private static Settings nodeSettings(OptionValues values) {
        Settings all = Settings.NONE;
        for (Option option : Option.ALL) {
            Setting<?> setting = option.setting();
            if (setting == null || !values.has(option)) {
                continue;
            }
            all = all.with(values.one(
                            option,
                            text -> Settings.NONE.parse(setting, setting.type().isDuration() ? withUnit(text) : text))
                    .orElseThrow());
            // Only the cluster's name may override the file.
            if (values.has(Option.CONFIG) && setting != NodeSettings.CLUSTER) {
                reject(
                        values,
                        Option.CONFIG,
                        "set it in "
                                + values.one(Option.CONFIG, AgentOptions::path).orElseThrow(),
                        option);
            }
            if (values.has(Option.TOKEN_FILE) && setting.isDecidedBySwarm()) {
                reject(values, Option.TOKEN_FILE, MANAGERS_DECIDE, option);
            }
        }
        return all;
    }

    private static NetworkSpec.Encryption encryption(OptionValues values) {
        if (values.isFalse(Option.ENCRYPTED)) {
            throw new BadInput(values.source(Option.ENCRYPTED) + " is false, but members encrypt by default: remove it,"
                    + " or replace it with plaintext to send clear text");
        }
        boolean isPlaintext = values.isTrue(Option.PLAINTEXT);
        if (!values.has(Option.ENCRYPTED)) {
            return NetworkSettings.encryptedUnless(isPlaintext);
        }
        if (isPlaintext) {
            throw new BadInput(
                    values.source(Option.PLAINTEXT) + " contradicts " + values.source(Option.ENCRYPTED) + ": keep one");
        }
        return NetworkSpec.Encryption.REQUIRED;
    }

    private void checkCombination(OptionValues values) {
        if (config.isPresent()) {
            String advice = "set it in " + config.get();
            reject(values, Option.CONFIG, advice, Option.KEY_FILE, Option.ADDRESS, Option.SUBNET);
            if (state.isEmpty() && tokenFile.isEmpty()) {
                reject(values, Option.CONFIG, advice, Option.JOIN);
            }
        }
        if (tokenFile.isPresent()) {
            reject(
                    values,
                    Option.TOKEN_FILE,
                    MANAGERS_DECIDE,
                    Option.KEY_FILE,
                    Option.SUBNET,
                    Option.RULES,
                    Option.ALLOW_FROM);
        }
        if (values.has(Option.ALLOW_FROM) && service.isEmpty()) {
            throw new BadInput(values.source(Option.ALLOW_FROM) + " guards a backend of a service: add service=NAME");
        }
        if (join.size() > MemberValues.MAX_JOIN) {
            throw new BadInput(values.source(Option.JOIN) + " has " + join.size() + " addresses: the maximum is "
                    + MemberValues.MAX_JOIN + ", and a few are enough");
        }
        var _ = BadInput.validated(
                values.source(Option.SUBNET) + ": ",
                () -> networkSettings(network).spec(network.orElse("default")));
    }

    /** Returns how messages name the options. */
    public Wording wording() {
        return new AgentWording();
    }

    /** Returns what the options require of the network, whose name may come from the configuration file. */
    public NetworkSettings networkSettings(Optional<String> networkName) {
        return new NetworkSettings(networkName, subnets, encryption, hasMulticast);
    }

    /** Returns whether the start may have to look up a host name. */
    public boolean mayNameHosts() {
        return config.isPresent()
                || state.isPresent()
                || tokenFile.isPresent()
                || join.stream()
                        .anyMatch(each -> TypedAddress.parse(each, GossipConfig.DEFAULT_PORT)
                                .address()
                                .isUnresolved());
    }

    private static void reject(OptionValues values, Option given, String advice, Option... excluded) {
        for (Option option : excluded) {
            if (values.has(option)) {
                throw new BadInput(
                        values.source(option) + " cannot be combined with " + values.source(given) + ": " + advice);
            }
        }
    }

    private static ReadinessCheck readinessCheck(String text) {
        return text.matches("\\d+") ? new PortCheck(HostOptions.port(text)) : UrlCheck.parse(text);
    }

    static HostPort listenAddress(String text) {
        if (!text.contains(":")) {
            return new HostPort("0.0.0.0", HostOptions.port(text));
        }
        HostPort listen = TypedAddress.parse(text, 0);
        if (listen.port() == 0 || listen.address().isUnresolved()) {
            throw new IllegalArgumentException(
                    "invalid address \"" + Excerpt.of(text) + "\": expected PORT or IP:PORT");
        }
        return listen;
    }

    private static Path secretFile(String text) {
        if (text.contains("SWMTKN-") || text.endsWith("=")) {
            throw new IllegalArgumentException(
                    "expected the path of a file, not the secret itself, which other users could see");
        }
        if (text.equals("-")) {
            throw new IllegalArgumentException(
                    "standard input belongs to the application: expected the path of a file");
        }
        return path(text);
    }

    /** A shell does not expand the tilde in the middle of a flag, so it is expanded here. */
    private static Path path(String text) {
        return Path.of(text.startsWith("~/") ? System.getProperty("user.home") + text.substring(1) : text);
    }

    /** A final number without a unit counts seconds. */
    private static String withUnit(String duration) {
        return duration.matches(".*\\d") ? duration + "s" : duration;
    }

    private static Duration duration(String text) {
        try {
            return GoDuration.parse(withUnit(text), GoDuration.MAX);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "invalid duration \"" + Excerpt.of(text) + "\": expected a time such as 500ms, 30s, 5m or 1h30m",
                    e);
        }
    }

    static Console.Level level(String text) {
        return switch (text.toLowerCase(Locale.ROOT)) {
            case "error" -> Console.Level.ERROR;
            case "warn", "warning" -> Console.Level.WARN;
            case "info" -> Console.Level.INFO;
            case "debug" -> Console.Level.DEBUG;
            default ->
                throw new IllegalArgumentException(
                        "invalid level \"" + Excerpt.of(text) + "\": expected error, warn, info or debug");
        };
    }
}
