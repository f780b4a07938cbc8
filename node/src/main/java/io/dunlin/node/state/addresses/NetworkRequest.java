package io.dunlin.node.state.addresses;

import io.dunlin.node.NetworkOptions;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.state.records.NetworkRecord;
import io.dunlin.node.state.security.KeyPolicy;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A request to open a network.
 *
 * @param hasStoredAddresses whether endpoints from before a restart depend on the stored definition
 */
record NetworkRequest(NetworkSpec spec, NetworkOptions options, boolean hasStoredAddresses) {
    /** Describes how an existing network differs from the requested one, or returns null if it matches. */
    @Nullable
    String mismatch(NetworkRecord existing) {
        boolean isVni = spec.vni() == null || existing.vni().equals(spec.vni());
        boolean areSubnets =
                spec.subnets().isEmpty() || Set.copyOf(spec.subnets()).equals(Set.copyOf(existing.subnets()));
        boolean isEncryption = spec.isComplete()
                ? spec.isEncrypted() == existing.isEncrypted()
                : !spec.isEncrypted() || existing.isEncrypted();
        boolean isInternal = spec.isComplete() || !spec.isInternal() || existing.isInternal();
        boolean isMulticast = spec.isComplete() || !options.hasMulticast() || existing.hasMulticast();
        if (isVni && areSubnets && isEncryption && isInternal && isMulticast) {
            return null;
        }
        return "already exists with " + existing.describe() + ", but the request specifies:"
                + (spec.vni() == null ? "" : " VNI " + spec.vni() + ",")
                + (spec.subnets().isEmpty() ? "" : " " + spec.subnets() + ",")
                + (spec.isEncrypted() ? " encrypted" : " not encrypted")
                + (spec.isInternal() ? ", internal" : "")
                + (options.hasMulticast() ? ", multicast" : "")
                + (spec.isEncrypted() && !existing.isEncrypted()
                        ? ". To join it, " + KeyPolicy.PLAINTEXT_PEER_REMEDY
                        : "");
    }
}
