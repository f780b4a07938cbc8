package io.dunlin.node.packet.policy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.state.identity.Identity;
import io.dunlin.node.state.identity.IdentityTable;
import io.dunlin.vxlan.ForwardingTable;
import io.dunlin.vxlan.IpCheck;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.packet.Counters;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** A policy stage without a path. It guards "db" (10.0.0.3, fd00::3), whose peer is "web" (10.0.0.2, fd00::2). */
final class StageFixture {
    static final Vni NETWORK = new Vni(7);
    static final List<IpAddress> DB = List.of(IpAddress.parse("10.0.0.3"), IpAddress.parse("fd00::3"));

    private static final Route ROUTE = new Route.Remote(IpAddress.parse("192.0.2.2"));
    private static final Identity WEB = Identity.of("web.1", "west", List.of("web"), Map.of("team", "a", "tier", "b"));
    private static final IdentityTable IDENTITIES = IdentityTable.EMPTY
            .with(NETWORK, IpAddress.parse("10.0.0.2"), WEB)
            .with(NETWORK, IpAddress.parse("fd00::2"), WEB);

    final Guards guards = new Guards(() -> IDENTITIES, 1);
    final Counters counters = new Counters();
    final PolicyStage stage = new PolicyStage(guards, counters);
    final PacketBatch batch = new PacketBatch(4, 2048);

    private final ForwardingTable table = ForwardingTable.empty();
    long now;

    StageFixture(String... rules) {
        allow(rules);
    }

    void allow(String... rules) {
        guards.put(NETWORK, DB, Map.of("db", AccessPolicy.allowFrom(rules)), Set::of);
    }

    /** Makes a packet the only one in the batch, and returns whether it is valid. */
    boolean load(byte[] packet) {
        batch.clear();
        batch.memory().put(batch.nextStart(), packet);
        IpCheck.check(batch, batch.append(packet.length));
        return !batch.isDropped(0);
    }

    /** Checks a valid packet as the outbound path does for a local destination. Any refusals follow it in the batch. */
    Verdict check(byte[] packet) {
        load(packet);
        stage.read(batch, 0);
        Verdict verdict = stage.checkSender(NETWORK.value(), table, now);
        if (verdict != Verdict.DENIED) {
            verdict = stage.checkReceiver(NETWORK.value(), table, now);
        }
        if (verdict == Verdict.DENIED) {
            stage.refuse(batch, 0, ROUTE, ROUTE, now);
        }
        while (!stage.refusals().isEmpty()) {
            stage.refusals().moveTo(batch);
        }
        return verdict;
    }
}
