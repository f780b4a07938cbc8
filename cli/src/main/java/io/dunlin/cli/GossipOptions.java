package io.dunlin.cli;

import io.dunlin.daemon.config.KeyFile;
import io.dunlin.daemon.config.SecretFile;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What all members of a cluster have to have alike, for commands that are one. */
final class GossipOptions {
    @Option(
            names = "--key-file",
            paramLabel = "FILE",
            description =
                    "Encrypt, and take nothing in the clear: base64 keys of 16, 24 or 32 bytes, one a line, the first one"
                            + " encrypts. Only its owner may have rights to the file.")
    private @Nullable Path keyFile;

    @Option(
            names = "--profile",
            paramLabel = "lan|wan|local",
            description = "How often it asks and how long it waits; the same on all members (default: lan).")
    private @Nullable ProfileName profile;

    @Option(
            names = "--label",
            paramLabel = "TEXT",
            description =
                    "The cluster's name: packets with another, or without, are refused. Not a secret (default: none).")
    private @Nullable String label;

    /** The library's profiles, as they are named here. */
    enum ProfileName {
        LAN,
        WAN,
        LOCAL
    }

    /** Whether any of them is given. */
    boolean areGiven() {
        return keyFile != null || profile != null || label != null;
    }

    /**
     * Returns the configuration with what is given here.
     *
     * @param notes gets a line if the key file could be somebody else's
     * @throws io.dunlin.daemon.errors.BadInput if there is something wrong with the key file
     */
    GossipConfig applyTo(GossipConfig config, Consumer<String> notes) {
        GossipConfig alike = config.label(label == null ? "" : label)
                .profile(
                        switch (profile) {
                            case WAN -> Profile.wan();
                            case LOCAL -> Profile.local();
                            case LAN -> Profile.lan();
                            case null -> Profile.lan();
                        });
        if (keyFile == null) {
            return alike;
        }
        KeyRing keys = KeyFile.read(keyFile);
        SecretFile.warning(keyFile).ifPresent(notes);
        return alike.encrypted(keys);
    }
}
