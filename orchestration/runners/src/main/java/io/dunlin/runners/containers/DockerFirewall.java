package io.dunlin.runners.containers;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.node.Problem;
import io.dunlin.vxlan.io.linux.internal.FilterChain;
import io.dunlin.vxlan.io.linux.internal.Linux;
import java.io.IOException;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Reports the rules in the host's {@code DOCKER-USER} chain. They filter forwarded packets, whereas the node relays published
 * ports and egress through sockets of the host, so they stop applying when a container moves to an overlay network. Thread-safe.
 */
final class DockerFirewall {
    private static final PrintableLog LOG = PrintableLog.of(DockerFirewall.class);

    private static final String CHAIN = "DOCKER-USER";

    /** The comment by which an operator acknowledges the problem. It is saved and restored with the rules that it concerns. */
    private static final String ACKNOWLEDGED = "dunlin-acknowledged";

    /** A result is reused for this multiple of the time that it took to read, because a block list can be long. */
    private static final int REUSE_FACTOR = 100;

    /** Counts the rules that have not been acknowledged. */
    @FunctionalInterface
    interface Rules {
        int count() throws IOException;
    }

    private final Rules rules;
    private final LongSupplier nanoClock;

    // Guarded by this.
    private List<Problem> problems = List.of();
    private long validUntil;
    private boolean hasFailed;

    DockerFirewall() {
        this(() -> Linux.isAvailable() ? FilterChain.rulesUnlessMarked(CHAIN, ACKNOWLEDGED) : 0, System::nanoTime);
    }

    DockerFirewall(Rules rules, LongSupplier nanoClock) {
        this.rules = rules;
        this.nanoClock = nanoClock;
        this.validUntil = nanoClock.getAsLong();
    }

    synchronized List<Problem> problems() {
        long began = nanoClock.getAsLong();
        if (began - validUntil < 0) {
            return problems;
        }
        try {
            List<Problem> found = rules.count() == 0 ? List.of() : List.of(problem());
            if (problems.isEmpty() && !found.isEmpty()) {
                LOG.warn("{}: {}", found.getFirst().subject(), found.getFirst().detail());
            }
            problems = found;
        } catch (IOException e) {
            // The rules have changed meanwhile, or the node lacks the privilege that its containers' devices also need.
            if (!hasFailed) {
                hasFailed = true;
                LOG.warn("cannot read the chain {}, so its rules may go unreported: {}", CHAIN, e.toString());
            }
        }
        long ended = nanoClock.getAsLong();
        validUntil = ended + REUSE_FACTOR * (ended - began);
        return problems;
    }

    private static Problem problem() {
        return new Problem(
                Problem.SECURITY,
                "firewall",
                "the rules in " + CHAIN
                        + " do not apply to published ports and outgoing connections of overlay networks, which"
                        + " pass INPUT and OUTPUT: repeat them there, and then run \"iptables -A " + CHAIN
                        + " -m comment --comment "
                        + ACKNOWLEDGED + "\", with ip6tables for the rules of IPv6");
    }
}
