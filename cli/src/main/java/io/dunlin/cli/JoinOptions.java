package io.dunlin.cli;

import io.dunlin.daemon.forward.TemporaryNode;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.input.InterfaceAddress;
import io.dunlin.overlay.input.JoinTokenText;
import io.dunlin.overlay.seeds.SeedProbe;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The {@code --join} options, which make a command start its own temporary node instead of using a running node. */
final class JoinOptions {
    @Option(
            names = "--join",
            paramLabel = "HOST[:PORT]",
            description =
                    "Join a cluster or a swarm as a temporary node through the given member, instead of using a node on this host. Requires no privileges. Repeatable.")
    private List<String> members = List.of();

    @Option(
            names = {"--data-path-addr", "--datapath-addr"},
            paramLabel = "IP|INTERFACE",
            description =
                    "Set the address at which other nodes reach this host (with --join). Default: the source address of the route to the member.")
    private @Nullable String dataPath;

    @Option(
            names = "--token-file",
            paramLabel = "FILE",
            description =
                    "Join a swarm with the token in FILE (with --join). The default port of the member is then 2377.")
    private @Nullable Path tokenFile;

    @Mixin
    private GossipOptions gossip = new GossipOptions();

    /**
     * Returns whether {@code --join} is present.
     *
     * @throws BadInput if an option that requires {@code --join} is present without it
     */
    boolean isPresent() {
        if (members.isEmpty() && (dataPath != null || gossip.isPresent())) {
            throw new BadInput("--data-path-addr, --key-file, --label and --profile require --join");
        }
        if (members.isEmpty() && gossip.isPlaintext()) {
            throw new BadInput("--plaintext requires --join: a running node uses the networks that it has");
        }
        if (members.isEmpty() && tokenFile != null) {
            throw new BadInput("--token-file requires --join with the address of a member of the swarm");
        }
        return !members.isEmpty();
    }

    /**
     * Returns what the temporary node needs to join a swarm, or empty without {@code --token-file}.
     *
     * @param warnings receives a warning if all users can read the token
     */
    Optional<TemporaryNode.SwarmAccess> swarm(String node, Consumer<String> warnings) throws IOException {
        if (tokenFile == null) {
            return Optional.empty();
        }
        if (gossip.isPresent()) {
            throw new BadInput(
                    "--token-file cannot be combined with --key-file, --label or --profile: a swarm's managers decide these");
        }
        List<HostPort> addresses = BadInput.validated("--join ", () -> parseMembers(SwarmConfig.MANAGER_PORT));
        String token = JoinTokenText.read(tokenFile);
        JoinTokenText.warning(tokenFile).ifPresent(warnings);
        return Optional.of(new TemporaryNode.SwarmAccess(
                node, localAddress(addresses.getFirst()).toString(), addresses, token, gossip.isPlaintext()));
    }

    boolean readsStandardInput() {
        return Path.of("-").equals(tokenFile);
    }

    private List<HostPort> parseMembers(int defaultPort) {
        return members.stream()
                .map(member -> TypedAddress.parse(member, defaultPort))
                .toList();
    }

    /**
     * Returns the gossip configuration of the temporary node.
     *
     * @param node the node name
     * @param warnings receives warnings, as in {@link GossipOptions#applyTo}
     */
    GossipConfig config(String node, Consumer<String> warnings) {
        try {
            GossipConfig joining = GossipConfig.named(node).seeds(parseMembers(GossipConfig.DEFAULT_PORT));
            IpAddress localAddress = localAddress(joining.seeds().getFirst());
            String listen = new HostPort(localAddress.toString(), GossipConfig.DEFAULT_PORT).toString();
            return gossip.applyTo(joining.listen(listen), warnings);
        } catch (IllegalArgumentException e) {
            throw new BadInput("--join " + e.getMessage(), e);
        }
    }

    private IpAddress localAddress(HostPort member) {
        if (dataPath == null) {
            return sourceAddress(member);
        }
        if (InterfaceAddress.isName(dataPath)) {
            return InterfaceAddress.find(dataPath)
                    .orElseThrow(() ->
                            new BadInput("--data-path-addr: interface " + dataPath + " has no address on this host"));
        }
        String literal = dataPath;
        return BadInput.validated("--data-path-addr: ", () -> IpAddress.parse(literal));
    }

    private static IpAddress sourceAddress(HostPort member) {
        return new SeedProbe(LinkOptions.DEFAULT)
                .sourceAddress(member)
                .orElseThrow(() -> new BadInput("--join " + member + ": "
                        + (new InetSocketAddress(member.host(), member.port()).isUnresolved()
                                ? "cannot resolve " + member.host()
                                : "no route from this host")));
    }
}
