package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import org.junit.jupiter.api.Test;

/** Tests how a worker follows the name that it has joined with. */
class HostLookupsTest {
    private static final InetSocketAddress NAME = InetSocketAddress.createUnresolved("swarm.test", 2377);

    private long now;
    private List<InetSocketAddress> answer = List.of();
    private final Host host = new Host(Clock.systemUTC(), () -> now, _ -> {}, new SecureRandom());
    private final Queue<Runnable> running = new ArrayDeque<>();
    private final HostLookups lookups = new HostLookups(host, _ -> answer, running::add);

    private static InetSocketAddress at(int number) {
        return new InetSocketAddress("192.0.2." + number, 2377);
    }

    private List<InetSocketAddress> later() {
        now += HostLookups.INTERVAL.toNanos() + 1;
        return lookups.latest(List.of(NAME));
    }

    private List<InetSocketAddress> afterAnswer(InetSocketAddress... addresses) {
        answer = List.of(addresses);
        var _ = later();
        running.remove().run();
        return lookups.latest(List.of(NAME));
    }

    @Test
    void aNameIsFollowedToAllItsAddressesAndKeepsThemWhileLookupsFail() {
        assertThat(afterAnswer()).containsExactly(NAME);
        assertThat(afterAnswer(at(1))).containsExactly(at(1));
        assertThat(afterAnswer(at(2), at(3))).containsExactly(at(2), at(3));
        assertThat(afterAnswer()).containsExactly(at(2), at(3));
        assertThat(running).isEmpty();
    }

    @Test
    void aSilentNameServerDelaysNoCallerAndTakesOneThread() {
        assertThat(afterAnswer(at(1))).containsExactly(at(1));
        assertThat(later()).containsExactly(at(1));
        assertThat(later()).containsExactly(at(1));
        assertThat(running).hasSize(1);
    }

    @Test
    void aNameIsStoredEvenIfItHasAManagersAddress() throws IOException {
        var book = new AddressBook();
        book.put("manager", "192.0.2.1", 2377, 0);
        var named = InetAddress.getByAddress("swarm.test", at(1).getAddress().getAddress());
        try (var files = WorkerFiles.inMemory(host)) {
            KnownAddresses.create(book, files, host).addGiven(List.of(at(1), new InetSocketAddress(named, 2377)));

            assertThat(KnownAddresses.load(book, files, host).entryPoints()).containsExactly(NAME);
        }
    }
}
