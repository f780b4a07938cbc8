package io.dunlin.cli;

import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.TrustReply;
import io.dunlin.daemon.api.request.SwarmRequests.ConfigureCa;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code overlay-node swarm ca} and {@code swarm update}: whom the swarm's nodes trust, and for how long. */
final class SwarmTrustCommands {
    private SwarmTrustCommands() {}

    @Command(
            name = "ca",
            description = {
                "Shows the certificate of the swarm's root, on a manager, or replaces the root.",
                "With --rotate, earlier join tokens stop working at once, and all nodes get new certificates; a node that is offline gets its own when it returns."
                        + " After the last one the old root is no longer trusted. Run it after demoting or removing a manager."
            },
            footer = {
                "  overlay-node swarm ca > root.pem",
                "  overlay-node swarm ca --rotate             returns when all nodes have new certificates",
                "  overlay-node swarm ca --rotate --detach    returns at once"
            })
    static final class Ca extends Question {
        private static final Duration LOOK = Duration.ofMillis(500);

        @Option(names = "--rotate", description = "Replace the root.")
        private boolean isRotated;

        @Option(
                names = {"-d", "--detach"},
                description = "With --rotate: do not wait for the nodes.")
        private boolean isDetached;

        @Option(
                names = {"-q", "--quiet"},
                description = "With --rotate: do not say whom it waits for.")
        private boolean isQuiet;

        @Override
        Answer ask(ControlClient node) throws IOException {
            TrustReply trust = node.sendAndWait(new ConfigureCa(isRotated, null));
            List<String> said = List.of();
            while (isRotated && !trust.waitsFor().isEmpty()) {
                if (!isQuiet && !trust.waitsFor().equals(said)) {
                    said = trust.waitsFor();
                    say("these nodes get their certificates: " + String.join(", ", said));
                }
                if (isDetached || !pause(LOOK)) {
                    break;
                }
                trust = node.sendAndWait(new ConfigureCa(false, null));
            }
            return new Answer(trust, trust.certificates().getLast().lines().toList());
        }
    }

    @Command(
            name = "update",
            description = "Changes settings of the swarm, on a manager.",
            footer = {"  overlay-node swarm update --cert-expiry 720h"})
    static final class Update extends Question {
        @Option(
                names = "--cert-expiry",
                paramLabel = "TIME",
                description =
                        "How long the certificates hold that nodes get from now on, like 2160h; 1h at least. They are renewed when half of that is over.")
        private @Nullable String expiry;

        @Override
        void check() {
            if (expiry == null) {
                throw new BadInput("nothing to change: --cert-expiry is missing");
            }
        }

        @Override
        Answer ask(ControlClient node) throws IOException {
            long seconds;
            try {
                seconds = NodeFile.duration(String.valueOf(expiry)).toSeconds();
            } catch (IllegalArgumentException e) {
                throw new BadInput("--cert-expiry " + e.getMessage(), e);
            }
            if (seconds != (int) seconds) {
                throw new BadInput("--cert-expiry " + expiry + " is out of range: expected at most 68 years");
            }
            TrustReply trust = node.sendAndWait(new ConfigureCa(false, (int) seconds));
            return new Answer(trust, List.of("Swarm updated."));
        }
    }
}
