package io.dunlin.cli;

import io.dunlin.cli.output.NetworkText;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.daemon.api.request.NetworkRequests.ListNetworks;
import io.dunlin.daemon.api.request.NetworkRequests.RemoveNetwork;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.api.spec.NetworkJson;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code overlay-node network}: the networks that a running node takes part in. */
@Command(
        name = "network",
        description =
                "Shows the networks that a running node takes part in, and has it join and leave some. What is made so lasts until the node"
                        + " ends; the node's file is for what is to be there after each start. In a swarm, managers make its networks, and they last.",
        subcommands = {
            NetworkCommand.Ls.class,
            NetworkCommand.Create.class,
            NetworkCommand.Inspect.class,
            NetworkCommand.Rm.class
        },
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  overlay-node network create backend",
            "  overlay-node network ls",
            "  overlay-node network COMMAND --help      more about a command"
        })
final class NetworkCommand extends CommandGroup {
    private static final String OVERLAY = "overlay";

    @Command(
            name = "ls",
            description = "Shows the networks that a running node takes part in, one a line.",
            footer = {"  overlay-node network ls", "  overlay-node network ls --json | jq .networks[].subnets"})
    static final class Ls extends ListQuestion {
        @Override
        Answer ask(ControlClient node) throws IOException {
            NetworksReply networks = node.send(new ListNetworks(null));
            return answer(networks, networks.networks(), NetworksReply.Network::name, NetworkText.table(networks));
        }
    }

    @Command(
            name = "create",
            description =
                    "Has a running node take part in a network: in the cluster's of that name, if there is one, else in a new one. What is not"
                            + " given is as the cluster has it, or comes from the node's pools.",
            footer = {
                "  overlay-node network create backend",
                "  overlay-node network create --subnet 10.1.0.0/24 --opt encrypted --internal backend",
                "  overlay-node network create --attachable --label team=a backend      in a swarm, on a manager"
            })
    static final class Create extends Question {
        private static final String ENCRYPTED = "encrypted";
        private static final String GATEWAY = "gateway";
        private static final String UNDERLAY_MTU = "com.docker.network.driver.mtu=";

        @Parameters(paramLabel = "NETWORK", description = "Its name: letters, digits, dots, underscores and hyphens.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String network;

        @Option(
                names = "--subnet",
                paramLabel = "CIDR",
                description = "Its addresses; a second one of the other IP version.")
        private List<String> subnets = new ArrayList<>();

        @Option(names = "--vni", paramLabel = "N", description = "Its VXLAN network identifier, 1 to 16777215.")
        private @Nullable Integer vni;

        @Option(
                names = {"-o", "--opt"},
                paramLabel = "OPTION",
                description = "encrypted: its packets cross the underlay encrypted, and in no other way."
                        + " gateway: its endpoints on the node reach the outside through it, unless they have a default route."
                        + " com.docker.network.driver.mtu=N: the underlay's MTU, in a swarm.")
        private List<String> options = new ArrayList<>();

        @Option(names = "--internal", description = "Names from beyond the network are left unanswered.")
        private boolean isInternal;

        @Option(
                names = "--mtu",
                paramLabel = "BYTES",
                description = "The largest inner packet. Default: what the underlay leaves.")
        private int mtu;

        @Option(
                names = "--attachable",
                description = "In a swarm: people may attach endpoints, and not its tasks alone.")
        private boolean isAttachable;

        @Option(names = "--ingress", description = "In a swarm: it carries the traffic of published ports.")
        private boolean isIngress;

        @Option(names = "--gateway", paramLabel = "ADDRESS", description = "In a swarm: the first address of a subnet.")
        private List<String> gateways = new ArrayList<>();

        @Option(
                names = "--ip-range",
                paramLabel = "CIDR",
                description = "In a swarm: the part of a subnet that endpoints get addresses of.")
        private List<String> ranges = new ArrayList<>();

        @Option(
                names = "--label",
                paramLabel = "KEY=VALUE",
                description = "In a swarm: for people and scripts; may be repeated.")
        private Map<String, String> labels = new LinkedHashMap<>();

        @Option(
                names = {"-d", "--driver"},
                paramLabel = "overlay",
                defaultValue = OVERLAY,
                description = "There is no other one; for those who are used to give it.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String driver;

        @SuppressWarnings("NullAway.Init") // check() sets it
        private NetworkSpec asked;

        @Override
        void check() {
            if (!driver.equals(OVERLAY)) {
                throw new BadInput("--driver " + driver + ": allowed is " + OVERLAY);
            }
            try {
                asked = new NetworkSpec(
                        network,
                        vni == null ? null : new Vni(vni),
                        subnets.stream().map(Cidr::parse).toList(),
                        isEncrypted(),
                        isInternal,
                        mtu);
            } catch (IllegalArgumentException e) {
                throw new BadInput(String.valueOf(e.getMessage()), e);
            }
        }

        private boolean isEncrypted() {
            for (String option : options) {
                if (!option.equals(ENCRYPTED) && !option.equals(GATEWAY) && !option.startsWith(UNDERLAY_MTU)) {
                    throw new BadInput("--opt " + option + ": allowed are " + ENCRYPTED + ", " + GATEWAY + " and "
                            + UNDERLAY_MTU + "N");
                }
            }
            return options.contains(ENCRYPTED);
        }

        private CreateNetwork request() {
            var swarm = new NetworkJson.SwarmOptions(gateways, ranges, isIngress, labels, underlayMtu());
            return new CreateNetwork(NetworkJson.of(asked, options.contains(GATEWAY), isAttachable, swarm));
        }

        /** Returns the last MTU given with {@code --opt}, or 0 if there is none. */
        private int underlayMtu() {
            int bytes = 0;
            for (String option : options) {
                try {
                    bytes = option.startsWith(UNDERLAY_MTU)
                            ? Integer.parseInt(option.substring(UNDERLAY_MTU.length()))
                            : bytes;
                } catch (NumberFormatException e) {
                    throw new BadInput("--opt " + option + ": allowed are whole numbers of bytes", e);
                }
            }
            return bytes;
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            NetworksReply made = node.sendAndWait(
                    request(),
                    () -> say("the node is still making it: it asks the cluster for a network of that name (Ctrl-C ends"
                            + " this command and not what the node does)"));
            warn(node, made);
            return new Answer(made, NetworkText.table(made));
        }

        private void warn(ControlClient node, NetworksReply made) {
            try {
                UnderlayWarnings underlay = UnderlayWarnings.of(node.send(new GetStatus()));
                made.networks().forEach(each -> underlay.about(each).forEach(this::say));
            } catch (IOException | BadInput | IllegalArgumentException e) { // the network has been created all the same
                say("warning: cannot compare the network with the underlay: " + OneLine.of(e));
            }
        }
    }

    @Command(
            name = "inspect",
            description =
                    "Shows all of a network: in a swarm also which endpoints of which nodes have addresses there.",
            footer = {"  overlay-node network inspect backend", "  overlay-node network inspect backend --json"})
    static final class Inspect extends Question {
        @Mixin
        private FormatOption format = new FormatOption();

        @Parameters(paramLabel = "NETWORK", description = "The network's name, or its id in a swarm.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String network;

        @Override
        FormatOption format() {
            return format;
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            NetworksReply.Network found = node.send(new ListNetworks(null)).networks().stream()
                    .filter(each -> each.isCalled(network))
                    .findFirst()
                    .orElseThrow(() -> new BadInput(
                            "network " + network + " not found: \"overlay-node network ls\" shows those there are"));
            var alone = new NetworksReply(List.of(found));
            return new Answer(alone, alone.networks(), NetworkText.details(found));
        }
    }

    @Command(
            name = "rm",
            description =
                    "Has a running node leave a network in which it has no endpoint. Other nodes stay in it. One of the node's file is back"
                            + " with the next reload or start.",
            footer = {"  overlay-node network rm backend", "  overlay-node network rm backend --node host1 --json"})
    static final class Rm extends Question {
        @Parameters(paramLabel = "NETWORK", description = "The network's name.")
        @SuppressWarnings("NullAway.Init") // picocli sets it
        private String network;

        @Option(
                names = {"-f", "--force"},
                description = "In a swarm: also where endpoints are attached.")
        private boolean isForced;

        @Override
        Answer ask(ControlClient node) throws IOException {
            NetworksReply before = node.send(new RemoveNetwork(network, isForced));
            return new Answer(before, List.of("removed: " + network));
        }
    }
}
