package io.dunlin.runners.containers;

import io.dunlin.docker.DockerPlugin;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.reconcile.JoinPolicy;
import io.dunlin.node.reconcile.NetworkReconciler;
import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Starts the Docker network driver on a node whose networks are managed by a reconciler. */
public final class DockerDriver {
    private static final String STATE_FILE = "docker.json";

    private DockerDriver() {}

    /**
     * Starts the driver, and adds the host's firewall to the node's health report. Docker need not be running yet.
     *
     * @param run Docker's runtime directory, which contains {@code docker.sock}
     * @param directory the node's state directory
     */
    public static DockerPlugin start(
            OverlayNode node,
            NetworkReconciler reconciler,
            JoinPolicy participation,
            Path run,
            Path directory,
            Consumer<String> log)
            throws IOException {
        Supplier<SecureRandom> entropy = SecureRandom::new;
        node.health().include(new DockerFirewall()::problems);
        return DockerPlugin.start(
                new DockerNetworks(node.supervisor(), reconciler, participation),
                run,
                directory.resolve(STATE_FILE),
                entropy.get(),
                log);
    }
}
