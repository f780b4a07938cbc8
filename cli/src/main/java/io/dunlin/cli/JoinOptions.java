package io.dunlin.cli;

import io.dunlin.daemon.config.InterfaceAddress;
import io.dunlin.daemon.config.TypedAddress;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code --join}: a command is a node of its own for as long as it runs, and asks none. */
final class JoinOptions {
    @Option(
            names = "--join",
            paramLabel = "HOST[:PORT]",
            description =
                    "Ask no node of this host, but join this member's cluster for as long as the command runs. Needs no privilege; may be given several"
                            + " times.")
    private List<String> members = List.of();

    @Option(
            names = {"--data-path-addr", "--datapath-addr"},
            paramLabel = "IP|INTERFACE",
            description =
                    "With --join: the address of this host that others reach. Default: the one that leads to the member.")
    private @Nullable String dataPath;

    @Mixin
    private GossipOptions gossip = new GossipOptions();

    /**
     * Whether the command is to be a node.
     *
     * @throws BadInput if something is given that goes with {@code --join} alone
     */
    boolean areGiven() {
        if (members.isEmpty() && (dataPath != null || gossip.areGiven())) {
            throw new BadInput("--data-path-addr, --key-file, --label and --profile go with --join");
        }
        return !members.isEmpty();
    }

    /**
     * Describes the node's gossip.
     *
     * @param node its name
     * @param notes as in {@link GossipOptions#applyTo}
     */
    GossipConfig config(String node, Consumer<String> notes) {
        try {
            GossipConfig joining = GossipConfig.named(node)
                    .seeds(members.stream()
                            .map(member -> TypedAddress.parse(member, GossipConfig.DEFAULT_PORT))
                            .toList());
            IpAddress own = own(joining.seeds().getFirst());
            String listen = new HostPort(own.toString(), GossipConfig.DEFAULT_PORT).toString();
            return gossip.applyTo(joining.listen(listen), notes);
        } catch (IllegalArgumentException e) {
            throw new BadInput("--join " + e.getMessage(), e);
        }
    }

    private IpAddress own(HostPort member) {
        if (dataPath == null) {
            return towards(member);
        }
        if (InterfaceAddress.isName(dataPath)) {
            return InterfaceAddress.find(dataPath)
                    .orElseThrow(() ->
                            new BadInput("--data-path-addr: interface " + dataPath + " has no address on this host"));
        }
        try {
            return IpAddress.parse(dataPath);
        } catch (IllegalArgumentException e) {
            throw new BadInput("--data-path-addr: " + e.getMessage(), e);
        }
    }

    /** Asks the system from which of its addresses it would send there. Nothing is sent. */
    private static IpAddress towards(HostPort member) {
        var address = new InetSocketAddress(member.host(), member.port());
        if (address.isUnresolved()) {
            throw new BadInput("--join " + member + ": nobody knows the name " + member.host());
        }
        try (var socket = new DatagramSocket()) {
            socket.connect(address);
            return IpAddress.of(socket.getLocalAddress());
        } catch (IOException e) {
            throw new BadInput("--join " + member + ": no way leads there from this host: " + OneLine.of(e), e);
        }
    }
}
