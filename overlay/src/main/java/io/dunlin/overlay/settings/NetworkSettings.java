package io.dunlin.overlay.settings;

import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.vxlan.wire.Cidr;
import java.util.List;
import java.util.Optional;

/**
 * What a program requires of its network, which is also how the network is created if it does not exist.
 *
 * @param name the network, or empty for the only one
 * @param subnets the subnets, or none to accept any
 * @param encryption with {@code PLAINTEXT}, the program needs no key, and accepts a network whether or not it is encrypted
 */
public record NetworkSettings(
        Optional<String> name, List<Cidr> subnets, NetworkSpec.Encryption encryption, boolean hasMulticast) {
    /** Returns the requirement of a program whose only setting is the opt-out. */
    public static NetworkSpec.Encryption encryptedUnless(boolean isPlaintext) {
        return isPlaintext ? NetworkSpec.Encryption.PLAINTEXT : NetworkSpec.Encryption.DEFAULT;
    }

    public boolean isPlaintext() {
        return encryption == NetworkSpec.Encryption.PLAINTEXT;
    }

    /** Returns whether the user has asked for encryption, which then applies even on loopback. */
    public boolean requiresEncryption() {
        return encryption == NetworkSpec.Encryption.REQUIRED;
    }

    public NetworkSpec spec(String networkName) {
        return new NetworkSpec(networkName, null, subnets, encryption, false, 0);
    }

    public NetworkOptions options() {
        return hasMulticast ? NetworkOptions.DEFAULT.multicast() : NetworkOptions.DEFAULT;
    }
}
