package io.dunlin.node.edge.dns;

import io.dunlin.vxlan.wire.IpAddress;
import java.util.function.Consumer;

/** Decides whether a workload's queries for external names may leave the node. Thread-safe, and never blocks. */
@FunctionalInterface
public interface ForwardingGate {
    enum Verdict {
        FORWARD,
        REFUSE,
        UNKNOWN
    }

    /** Returns the verdict if it is known without a system call. */
    Verdict verdict(int vni, IpAddress workload);

    /** Passes on the verdict, on any thread. It is unknown only if too many queries of the workload are waiting. */
    default void decide(int vni, IpAddress workload, Consumer<Verdict> result) {
        result.accept(verdict(vni, workload));
    }
}
