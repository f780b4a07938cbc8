package io.dunlin.node.packet.flows;

import io.dunlin.node.FlowReport;
import io.dunlin.node.FlowVerdict;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.vxlan.wire.IpProtocol;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A node's table on a virtual clock. An endpoint is written as {@code SERVICE.NUMBER@NODE}. */
final class Tables {
    static final Instant START = Instant.parse("2026-01-01T00:00:00Z");
    static final long SECOND = 1_000_000_000L;
    static final int VNI = 7;

    final RecentFlows table = new RecentFlows();
    long now;
    private final String node;

    Tables(String node) {
        this.node = node;
    }

    private static Identity identity(String text) {
        String[] parts = text.split("@", -1);
        return Identity.of(parts[0], parts[1], List.of(parts[0].substring(0, parts[0].indexOf('.'))), Map.of());
    }

    static FlowRow row(String caller, String target) {
        var call = new FlowRow();
        call.vni = VNI;
        call.caller = identity(caller);
        call.target = identity(target);
        call.protocol = IpProtocol.TCP;
        return call;
    }

    Tables call(FlowRow call, int port, boolean isAnswered) {
        call.port = port;
        table.add(call, true, now += 1000);
        if (isAnswered) {
            var _ = table.answer(call, true, now);
        }
        return this;
    }

    Tables call(String caller, String target, int port, FlowVerdict verdict) {
        FlowRow call = row(caller, target);
        call.verdict = verdict;
        return call(call, port, !verdict.isRefused());
    }

    TableSnapshot snapshot() {
        return table.snapshot(node, Map.of(VNI, "shop"), START, now, START.plusNanos(now));
    }

    FlowReport report() {
        return MergedFlows.of(List.of(snapshot()), Map.of());
    }
}
