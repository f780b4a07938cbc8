package io.dunlin.node;

import io.dunlin.ipsec.rotation.RotationConfig;
import java.nio.file.Path;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Configures key rotation for encrypted networks. These settings apply only to nodes that use encrypted gossip.
 * Immutable.
 *
 * @param rotation the rotation interval and limits, which should be the same on all nodes
 * @param ringFile the file that persists the key ring across restarts, with mode 0600; its directory must exist. If
 *     null, the key ring is kept only in memory, and a new one is generated if all nodes restart at once. The only cost
 *     of generating a new key ring is the grace period
 */
public record KeysConfig(RotationConfig rotation, @Nullable Path ringFile) {
    /** The default rotation settings, with the key ring kept only in memory. */
    public static final KeysConfig DEFAULT = new KeysConfig(RotationConfig.DEFAULT, null);

    /** Sets the key rotation interval. */
    public KeysConfig every(Duration interval) {
        return new KeysConfig(rotation.every(interval), ringFile);
    }

    /** Sets the file that stores the key ring across restarts. */
    public KeysConfig ringFile(Path file) {
        return new KeysConfig(rotation, file);
    }
}
