package io.dunlin.compatibility.typed;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.compatibility.ChildJvm;
import io.dunlin.compatibility.ClassPath;
import io.dunlin.compatibility.Loopback;
import io.dunlin.gossip.Gossip;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.KeyRing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Runs {@code overlay-node gossip} in a child process until SIGTERM, and lists the events that it prints and the
 * commands that it accepts:
 * <pre>
 * event join name
 * gossip takes send NAME TEXT
 * </pre>
 */
final class GossipLines {
    private static final String START = "{\"ev\":";
    private static final JsonMapper JSON = JsonMapper.builder().build();
    private static final Pattern ACCEPTED_COMMANDS = Pattern.compile(".*expected one of (.*)");

    private final Set<String> lines = new TreeSet<>();
    private final ChildJvm program;

    private GossipLines(ChildJvm program) {
        this.program = program;
    }

    static Set<String> current(Path directory) throws IOException, InterruptedException {
        var key = "k".repeat(32).getBytes(StandardCharsets.US_ASCII);
        Path keyFile = Files.createFile(
                directory.resolve("key"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(keyFile, Base64.getEncoder().encodeToString(key));
        String address = Loopback.address(11);
        try (var program = ChildJvm.start(
                        ClassPath.all(),
                        "io.dunlin.cli.Main",
                        ("gossip --name n1 --profile local --bind " + address + " --key-file " + keyFile)
                                .split(" ", -1));
                var peer = Gossip.start(GossipConfig.named("n2")
                        .listen(Loopback.address(12))
                        .profile(Profile.local())
                        .encrypted(KeyRing.of(key)))) {
            var gossip = new GossipLines(program);
            gossip.exercise(peer);
            return gossip.lines;
        }
    }

    private void exercise(Gossip peer) throws IOException, InterruptedException {
        awaitEvents("ready");
        program.writeLine("join " + HostPort.text(peer.local().address()));
        awaitEvents("join", "joined", "members");
        peer.updateMeta(Bytes.utf8("web"));
        awaitEvents("update");
        peer.send("n1", Bytes.utf8("hello"));
        awaitEvents("msg");
        program.writeLine("keyring list");
        program.writeLine("stats");
        program.writeLine("no-such-command");
        awaitEvents("keyring", "stats", "refused");
        peer.leave(Duration.ofSeconds(5)).join();
        awaitEvents("leave");
        lines.add("exit " + program.terminate() + " after SIGTERM");
        awaitEvents("leaving");
    }

    /** Waits for an event of each given kind, and records the fields of every event. */
    private void awaitEvents(String... kinds) throws IOException, InterruptedException {
        var missing = new TreeSet<>(List.of(kinds));
        while (!missing.isEmpty()) {
            JsonNode event = JSON.readTree(START + program.await(START));
            String kind = event.path("ev").asText();
            missing.remove(kind);
            Names.in(event).forEach(name -> lines.add("event " + kind + " " + name));
            Matcher takes = ACCEPTED_COMMANDS.matcher(event.path("err").asText());
            if (kind.equals("refused") && takes.matches()) {
                for (String command : takes.group(1).split(", ", -1)) {
                    lines.add("gossip takes " + command);
                }
            }
        }
    }
}
