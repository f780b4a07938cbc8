package io.dunlin.lb;

import static io.dunlin.lb.BalancerFixture.CLIENT;
import static io.dunlin.lb.BalancerFixture.TARGET;
import static io.dunlin.lb.BalancerFixture.VIP;
import static io.dunlin.lb.BalancerFixture.VNI;
import static io.dunlin.lb.TestPackets.ACK;
import static io.dunlin.lb.TestPackets.RST;
import static io.dunlin.lb.TestPackets.SYN;
import static io.dunlin.lb.TestPackets.tcp;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.Balancer.Verdict;
import io.dunlin.lb.RedispatcherTest.Sent;
import io.dunlin.lb.TestPackets.AddressPort;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.internal.TcpHeader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;

/** A worker that redispatches, and the steps of a TCP handshake, on virtual time. */
abstract class RedispatchFixture {
    static final AddressPort ONE = BalancerFixture.backendEnd(1, TARGET);
    static final AddressPort TWO = BalancerFixture.backendEnd(2, TARGET);

    final BalancerFixture bench = new BalancerFixture();
    final Redispatcher redispatcher = bench.balancer.enableRedispatch(bench.batch.slots());
    private int nextPort = 1024;

    @AfterEach
    void free() {
        bench.batch.close();
    }

    AddressPort newClient() {
        return new AddressPort(CLIENT.address(), nextPort++);
    }

    AddressPort syn(AddressPort client) {
        assertThat(bench.out(tcp(client, VIP, SYN, 999, 0, 0))).isEqualTo(Verdict.REWRITTEN);
        return bench.destination();
    }

    Verdict refuse(AddressPort backend, AddressPort client) {
        return bench.in(tcp(backend, client, RST | ACK, 0, 1000, 0));
    }

    Verdict accept(AddressPort backend, AddressPort client) {
        return bench.in(tcp(backend, client, SYN | ACK, 4999, 1000, 0));
    }

    void assertConnectedTo(AddressPort backend) {
        assertThat(bench.out(tcp(CLIENT, VIP, ACK, 1000, 5000, 1))).isEqualTo(Verdict.REWRITTEN);
        assertThat(bench.destination()).isEqualTo(backend);
    }

    /** Opens a connection, and returns the backends that its SYN reached. */
    List<AddressPort> connect(Set<AddressPort> refusing) {
        AddressPort client = newClient();
        var tried = new ArrayList<>(List.of(syn(client)));
        while (refusing.contains(tried.getLast())) {
            refuse(tried.getLast(), client);
            tried.add(after(0).getFirst().to());
        }
        assertThat(accept(tried.getLast(), client)).isEqualTo(Verdict.REWRITTEN);
        return tried;
    }

    Map<AddressPort, Integer> attempts(int connections, Set<AddressPort> refusing) {
        var counts = new HashMap<AddressPort, Integer>();
        for (int i = 0; i < connections; i++) {
            connect(refusing).forEach(backend -> counts.merge(backend, 1, Integer::sum));
        }
        return counts;
    }

    /** Lets time pass as a worker does, and returns the generated packets. */
    List<Sent> after(int millis) {
        return after(millis, bench.batch);
    }

    List<Sent> after(int millis, PacketBatch batch) {
        long end = bench.now + Duration.ofMillis(millis).toNanos();
        var sent = new ArrayList<Sent>();
        for (int runs = 0; redispatcher.isPending() && redispatcher.dueNanos() <= end; runs++) {
            assertThat(runs).as("runs of a worker that never rests").isLessThan(1000);
            bench.now = Math.max(bench.now, redispatcher.dueNanos());
            batch.clear();
            redispatcher.run(batch, bench.now);
            for (int i = 0; i < batch.count(); i++) {
                TestPackets.assertChecksumsValid(batch, i);
                assertThat(redispatcher.vni(i)).isEqualTo(VNI);
                int flags = TcpHeader.flags(batch.memory(), batch.transport(i));
                sent.add(new Sent(TestPackets.source(batch, i), TestPackets.destination(batch, i), flags));
            }
        }
        bench.now = end;
        return sent;
    }

    List<String> avoided() {
        return bench.services.getPlain().avoided(BalancerFixture.VNI, "web", bench.now).entrySet().stream()
                .map(each -> each.getKey().name() + " " + each.getValue())
                .toList();
    }
}
