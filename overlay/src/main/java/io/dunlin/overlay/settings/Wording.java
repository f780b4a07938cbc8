package io.dunlin.overlay.settings;

import io.dunlin.gossip.transport.HostPort;

/**
 * Words the messages that name a remedy. The library, the agent and the commands have the same options, but spell them
 * differently.
 */
public interface Wording {
    /** Spells an option, given its name in the agent, such as {@code key-file}. */
    String option(String name);

    /** Spells an option with a value. */
    String option(String name, String value);

    /** Returns the name of the option that requires an encrypted network. */
    default String encryptionOption() {
        return option("encrypted");
    }

    default String missingKey() {
        return "the option " + encryptionOption() + " needs the cluster's key or a swarm's token: add "
                + option("key-file", "FILE") + " or " + option("token-file", "FILE")
                + ". To create a key, run: overlay-node keys create cluster.key";
    }

    /** Returns what to append to the error that the network is not encrypted. */
    default String plaintextRemedy() {
        return "";
    }

    default String keyRefused(HostPort seed, boolean hasKey) {
        return "the node at " + seed + " rejects this JVM: "
                + (hasKey
                        ? "the key differs from the cluster's, or the cluster has none; give all nodes the same "
                                + option("key-file")
                        : "if the cluster has a key, add " + option("key-file", "FILE") + "; to join a swarm, use "
                                + option("token-file"));
    }

    default String swarmFound(HostPort seed) {
        return "the node at " + seed + " belongs to a swarm: add " + option("token-file", "FILE")
                + ", with the output of \"overlay-node swarm join-token -q worker\" on a manager";
    }

    /** Describes seeds that do not respond, given each one's address and error. */
    default String unreachable(String seeds) {
        return "cannot reach the cluster at " + seeds
                + ": check that a node runs there, and that no firewall blocks its port";
    }

    default String swarmUnreachable(String reason) {
        return "cannot join the swarm: " + reason;
    }

    default String severalNetworks(String names) {
        return "the cluster has several networks: choose one of " + names + " with " + option("network", "NAME");
    }
}
