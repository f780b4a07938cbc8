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

    default String missingKey() {
        return "members encrypt their traffic, so this one needs the cluster's key or a swarm's token: add "
                + option("key-file", "FILE") + " or " + option("token-file", "FILE")
                + ". To create a key, run \"overlay-node keys create cluster.key\". To send clear text and let anyone"
                + " join, add " + option("plaintext");
    }

    default String plaintextNetwork(String network) {
        return "network \"" + network + "\" is not encrypted: to use it anyway, add " + option("plaintext")
                + ". Otherwise, choose another network, or upgrade and restart all its members together";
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
