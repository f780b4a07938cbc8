package io.dunlin.node.diagnosis;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.Problem;
import io.dunlin.node.network.NodeNetworks;
import java.security.MessageDigest;
import java.util.Arrays;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reports a cluster key that protects nothing, and encrypted networks for which the node has no key. Neither can be
 * refused: released programs start with such a key, and static associations may be set after a network has been opened.
 *
 * @param ring the cluster's keys, or null if the node has none
 */
public record KeyProblems(@Nullable KeyRing ring, NodeNetworks networks, BooleanSupplier hasStaticAssociations)
        implements Supplier<List<Problem>> {
    @Override
    public List<Problem> get() {
        if (ring != null) {
            return ofRing(ring);
        }
        if (hasStaticAssociations.getAsBoolean()) {
            return List.of();
        }
        return networks.snapshot().stream()
                .map(network -> network.state().spec())
                .filter(NetworkSpec::isEncrypted)
                .map(spec -> new Problem(
                        Problem.SECURITY,
                        "network " + spec.name(),
                        "it is encrypted, but this node has no key, so all traffic to and from other nodes is dropped:"
                                + " give every node the same key file (NodeConfig.keyFile, or gossip.keyFile in"
                                + " node.yaml), or set static security associations"))
                .toList();
    }

    /** Returns a problem if the ring has a key of zeros. Any key in a ring admits a member, not only the primary key. */
    public static List<Problem> ofRing(KeyRing ring) {
        return ring.keys().stream().anyMatch(KeyProblems::isZero)
                ? List.of(new Problem(
                        Problem.SECURITY,
                        "cluster key",
                        "it is all zeros, as if it had been wiped or never filled, so anyone can join and read the"
                                + " traffic: replace it with a random key, as \"overlay-node keys create\" writes one"))
                : List.of();
    }

    private static boolean isZero(KeyRing.Key key) {
        byte[] bytes = key.getEncoded();
        if (bytes == null) {
            return false; // The key has just been removed from its ring.
        }
        boolean isZero = MessageDigest.isEqual(bytes, new byte[bytes.length]);
        Arrays.fill(bytes, (byte) 0);
        return isZero;
    }
}
