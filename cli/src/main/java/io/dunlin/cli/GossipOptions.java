package io.dunlin.cli;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.syntax.files.KeyFileReader;
import io.dunlin.node.syntax.files.SecretFileReader;
import io.dunlin.overlay.input.BadInput;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The gossip options for commands that join a cluster directly. These options must match on all members. */
final class GossipOptions {
    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "Encrypt gossip with the keys in FILE, and reject unencrypted messages. FILE has one base64 key of 16, 24 or 32 bytes per line;"
                            + " the first is the primary key, used for encryption. FILE must be accessible only to its owner.")
    private @Nullable Path keyFile;

    @Option(
            names = "--plaintext",
            description = "Allow clear text: gossip without a key, which anyone can join, and plaintext networks.")
    private boolean isPlaintext;

    @Option(
            names = "--profile",
            paramLabel = "lan|wan|local",
            description =
                    "Set the profile for probe intervals and timeouts. Use the same on all members. Default: lan.")
    private @Nullable ProfileName profile;

    @Option(
            names = "--label",
            paramLabel = "TEXT",
            description =
                    "Set the cluster label. Packets with a different label, or none, are rejected. The label is not a secret. Default: none.")
    private @Nullable String label;

    /** The command-line names of the gossip library's profiles. */
    enum ProfileName {
        LAN,
        WAN,
        LOCAL
    }

    boolean isPlaintext() {
        return isPlaintext;
    }

    boolean isPresent() {
        return keyFile != null || profile != null || label != null;
    }

    /**
     * Returns the configuration with these options applied.
     *
     * @param warnings receives a warning if the key file may belong to another user
     * @throws io.dunlin.overlay.input.BadInput if the key file is unreadable or invalid
     */
    GossipConfig applyTo(GossipConfig config, Consumer<String> warnings) {
        GossipConfig configured = (isPlaintext ? config.plaintext() : config)
                .label(label == null ? "" : label)
                .profile(
                        switch (profile) {
                            case WAN -> Profile.wan();
                            case LOCAL -> Profile.local();
                            case LAN -> Profile.lan();
                            case null -> Profile.lan();
                        });
        Path file = keyFile;
        if (file == null) {
            return configured;
        }
        KeyRing keys = BadInput.validated(() -> KeyFileReader.read(file));
        SecretFileReader.warning(file).ifPresent(warnings);
        return configured.encrypted(keys);
    }
}
