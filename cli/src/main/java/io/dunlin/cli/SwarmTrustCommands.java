package io.dunlin.cli;

import io.dunlin.common.text.GoDuration;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.TrustReply;
import io.dunlin.daemon.api.request.SwarmRequests.ConfigureCa;
import io.dunlin.daemon.api.request.SwarmRequests.RequireVerified;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * The {@code overlay-node swarm ca} and {@code swarm update} commands, which manage the swarm's root CA, the
 * validity period of node certificates, and whether identities must be verified.
 */
final class SwarmTrustCommands {
    private SwarmTrustCommands() {}

    /** Parses the value of an option as a duration, in seconds. */
    static int seconds(String option, String text) {
        long seconds =
                BadInput.validated(option + " ", () -> GoDuration.parse(text).toSeconds());
        if (seconds != (int) seconds) {
            throw new BadInput(option + " " + text + " is out of range: expected at most 68 years");
        }
        return (int) seconds;
    }

    @Command(
            name = "ca",
            description = {
                "Show or rotate the root CA.",
                "Run this command on a manager. With --rotate, earlier join tokens stop working at once, and all nodes get new certificates; an offline node"
                        + " gets one when it returns. Once every node has a new certificate, the old root CA is no longer trusted. Rotate the CA after demoting or removing a manager."
            },
            footer = {
                "  overlay-node swarm ca > root.pem",
                "  overlay-node swarm ca --rotate             # wait for all nodes",
                "  overlay-node swarm ca --rotate --detach    # return immediately"
            })
    static final class Ca extends ClientCommand {
        private static final Duration POLL_INTERVAL = Duration.ofMillis(500);

        @Option(names = "--rotate", description = "Rotate the root CA.")
        private boolean isRotated;

        @Option(
                names = {"-d", "--detach"},
                description = "Return without waiting for the rotation to finish (with --rotate).")
        private boolean isDetached;

        @Option(
                names = {"-q", "--quiet"},
                description = "Suppress progress output (with --rotate).")
        private boolean isQuiet;

        @Override
        Output execute(ControlClient node) throws IOException {
            TrustReply trust = node.sendAndWait(new ConfigureCa(isRotated, null));
            List<String> reported = List.of();
            while (isRotated && !trust.waitsFor().isEmpty()) {
                if (!isQuiet && !trust.waitsFor().equals(reported)) {
                    reported = trust.waitsFor();
                    printNotice("waiting for these nodes to get new certificates: " + String.join(", ", reported));
                }
                if (isDetached || !pause(POLL_INTERVAL)) {
                    break;
                }
                trust = node.sendAndWait(new ConfigureCa(false, null));
            }
            return new Output(trust, trust.certificates().getLast().lines().toList());
        }
    }

    @Command(
            name = "update",
            description = {"Update the swarm's settings.", "Run this command on a manager."},
            footer = {"  overlay-node swarm update --cert-expiry 720h", "  overlay-node swarm update --require-verified"
            })
    static final class Update extends ClientCommand {
        @Option(
                names = "--cert-expiry",
                paramLabel = "TIME",
                description =
                        "Set the validity period of new node certificates, such as 2160h (minimum 1h). Certificates are renewed halfway through this period.")
        private @Nullable String expiry;

        @Option(
                names = "--require-verified",
                description = "Refuse identities that are not verified. This cannot be undone.")
        private boolean requiresVerified;

        @Mixin
        private HeartbeatOption heartbeat = new HeartbeatOption();

        private @Nullable Integer seconds;

        @Override
        void validate() {
            if (heartbeat.period().isEmpty() && expiry == null && !requiresVerified) {
                throw new BadInput(
                        "nothing to update: specify --dispatcher-heartbeat, --cert-expiry or --require-verified");
            }
            seconds = expiry == null ? null : seconds("--cert-expiry", expiry);
        }

        @Override
        Output execute(ControlClient node) throws IOException {
            // The change that cannot be undone comes last, so that an invalid validity period prevents it.
            Object reply = node.sendAndWait(new ConfigureCa(false, seconds));
            heartbeat.apply(node);
            if (requiresVerified) {
                reply = node.sendAndWait(new RequireVerified());
            }
            return new Output(reply, List.of("Swarm updated."));
        }
    }
}
