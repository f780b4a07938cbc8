package io.dunlin.cli;

import io.dunlin.cli.gossip.GossipAgent;
import io.dunlin.cli.log.LogFormat;
import io.dunlin.cli.log.LogLevel;
import io.dunlin.cli.log.ProgramLog;
import io.dunlin.daemon.errors.ExitCode;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import java.io.InputStreamReader;
import java.nio.charset.Charset;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code overlay-node gossip}: runs a standalone gossip member until a signal or a {@code leave} command stops it. */
@Command(
        name = "gossip",
        description = {
            "Run a standalone gossip member.",
            "Runs only SWIM membership, using the hashicorp/memberlist protocol, so it can form a cluster with memberlist agents."
                    + " Leaves the cluster on SIGTERM or SIGINT (Ctrl-C)."
        },
        footer = {
            "  overlay-node gossip --name n1 --bind 192.168.39.1 --key-file cluster.keys",
            "  overlay-node gossip --name n2 --bind 192.168.39.2 --join 192.168.39.1 --key-file cluster.keys",
            "  overlay-node gossip --name n3 --bind 127.0.0.1:0 --join 127.0.0.1:7946 --profile local --meta web | jq .",
            "",
            "Events are printed as one JSON object per line. \"ev\" is the event type and \"t\"",
            "the Unix time in milliseconds. Binary values are hex-encoded in fields ending",
            "in Hex, and also given as text if they are valid UTF-8.",
            "  ready                the member is listening: addr",
            "  join, leave, update  a member changed: name, addr, meta, versions,",
            "                       state (0 alive, 2 failed, 3 left)",
            "  members              every second: list (NAME=HOST:PORT), health (0 is best)",
            "  msg                  a user message arrived: data",
            "  joined               result of a join: n (members that responded), err",
            "  keyring, stats       output of the command with the same name",
            "  refused              a command was invalid or failed: command, err",
            "  leaving              the member has left: err",
            "  lost                 n events were dropped because the output was not read",
            "",
            "Commands are read from standard input, one per line:",
            "  broadcast TEXT              send a user message to all members (best effort)",
            "  send NAME TEXT              send a user message to one member (best effort)",
            "  reliable NAME TEXT          send a user message to one member over TCP",
            "  meta TEXT                   set this member's metadata",
            "  join HOST:PORT...           join a cluster through these members",
            "  keyring add|use|remove KEY  change the keyring (KEY in base64); \"use\" selects",
            "                              the primary (encryption) key",
            "  keyring list                list key fingerprints, the primary key first",
            "  stats                       print counters, and rejected messages by reason",
            "  leave                       leave the cluster and exit"
        })
final class GossipCommand extends ConsoleCommand implements Callable<Integer> {
    @Option(
            names = "--name",
            required = true,
            paramLabel = "NAME",
            description = "Set the member name, which must be unique in the cluster. Required.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String name;

    @Option(
            names = "--bind",
            required = true,
            paramLabel = "HOST[:PORT]",
            description = "Set the UDP and TCP listen address. Required. Port 0 picks a free port. Default port: "
                    + GossipConfig.DEFAULT_PORT + ".")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String bind;

    @Option(
            names = "--advertise",
            paramLabel = "HOST[:PORT]",
            description = "Set the address advertised to other members. Default: the --bind address.")
    private @Nullable String advertise;

    @Option(
            names = "--join",
            paramLabel = "HOST[:PORT]",
            description = "Join the cluster through this member, retrying until it responds. Repeatable.")
    private List<String> join = List.of();

    @Mixin
    private GossipOptions gossipOptions = new GossipOptions();

    @Option(
            names = "--meta",
            defaultValue = "",
            paramLabel = "TEXT",
            description = "Set the metadata advertised to other members, up to 512 bytes.")
    @SuppressWarnings("NullAway.Init") // set by picocli
    private String meta;

    @Option(names = "--no-compression", description = "Disable compression of outgoing messages.")
    private boolean noCompression;

    @Option(
            names = "--protocol",
            defaultValue = "" + GossipConfig.DEFAULT_PROTOCOL,
            paramLabel = "N",
            description = "Set the memberlist protocol version to send, " + GossipConfig.MIN_PROTOCOL + " to "
                    + GossipConfig.MAX_PROTOCOL + ". All versions are accepted. Default: ${DEFAULT-VALUE}.")
    private int protocol;

    @Override
    public Integer call() throws InterruptedException {
        ProgramLog.configure(LogLevel.INFO, LogFormat.TEXT);
        GossipAgent agent = GossipAgent.start(BadInput.validated(this::config), out());
        // The shutdown hook runs when a signal arrives. The JVM then exits with status 128 plus the signal number.
        Runtime.getRuntime().addShutdownHook(new Thread(agent::close));
        Thread.ofPlatform()
                .daemon()
                .name("gossip-commands")
                .start(() -> agent.execute(new InputStreamReader(System.in, charsetOfInput())));
        agent.run();
        return ExitCode.OK;
    }

    private GossipConfig config() {
        GossipConfig config = GossipConfig.named(name)
                .listen(TypedAddress.parse(bind, GossipConfig.DEFAULT_PORT).toString())
                .seeds(join.stream()
                        .map(seed -> TypedAddress.parse(seed, GossipConfig.DEFAULT_PORT))
                        .toList())
                .meta(Bytes.utf8(meta))
                .compression(!noCompression)
                .protocol(protocol);
        return gossipOptions.applyTo(
                advertise == null
                        ? config
                        : config.advertise(TypedAddress.parse(advertise, 0).toString()),
                this::printNotice);
    }

    private static Charset charsetOfInput() {
        return Charset.forName(System.getProperty("stdin.encoding", "UTF-8"));
    }
}
