package io.dunlin.daemon.forward;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.overlay.settings.Wording;

/** Names the flags of {@code forward}, {@code proxy} and {@code connect} in messages. */
final class CommandWording implements Wording {
    @Override
    public String option(String name) {
        return "--" + name;
    }

    @Override
    public String option(String name, String value) {
        return "--" + name + " " + value;
    }

    @Override
    public String keyRefused(HostPort seed, boolean hasKey) {
        return "the member at " + seed
                + " rejected this node: pass the cluster's keys with --key-file and its label with --label, if it has them"
                + " (a swarm needs --token-file instead)";
    }

    @Override
    public String swarmFound(HostPort seed) {
        return "the member at " + seed + " belongs to a swarm, which needs a join token: save the output of"
                + " \"overlay-node swarm join-token -q worker\" on a manager in a file, and add --token-file FILE";
    }

    @Override
    public String unreachable(String seeds) {
        return "waiting for a member to respond: " + seeds;
    }

    @Override
    public String swarmUnreachable(String reason) {
        return "waiting for a member of the swarm to respond: " + reason;
    }

    @Override
    public String severalNetworks(String names) {
        return "the cluster has several networks, choose one with --network: " + names;
    }
}
