package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the selector against addresses that respond, refuse, or never answer. It opens no socket. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManagerSelectorTest {
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Set<String> refusing = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final AtomicLong now = new AtomicLong();
    private final Host time = new Host(Clock.systemUTC(), now::get, _ -> {}, new SecureRandom());
    private final Detour detour = new Detour(time, _ -> {});
    private final ManagerSelector selector = new ManagerSelector(
            "node",
            () -> new ManagerSelector.Addresses(
                    List.of(at("m1"), at("m2"), at("m3")), List.of(at("entry")), List.of(at("former"))),
            this::respond,
            detour,
            time);

    private static InetSocketAddress at(String host) {
        return InetSocketAddress.createUnresolved(host, 1);
    }

    private String respond(InetSocketAddress address) throws IOException {
        String host = address.getHostString();
        if (silent.contains(host) && end.join() || refusing.contains(host)) {
            throw new IOException("refused");
        }
        return host;
    }

    private String call() {
        try {
            return selector.call(this::respond);
        } catch (IOException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @AfterEach
    void releasePings() {
        end.complete(true);
    }

    @Test
    void aWorkerThatReachesNoManagerUsesAnotherMemberUntilOneRespondsAgain() {
        selector.onResponse(at("m1"));
        detour.setMembers(() -> List.of(at("dead"), at("member")));
        refusing.addAll(List.of("m1", "m2", "m3", "entry", "former", "dead"));
        assertThat(call()).as("this may be a leader election").startsWith("no manager responds");
        now.addAndGet(Detour.SEARCH_INTERVAL.toNanos() + 1);
        assertThat(call()).isEqualTo("member");
        assertThat(call()).isEqualTo("member");
        assertThat(selector.candidates()).startsWith(at("member"));

        refusing.remove("m1");
        now.addAndGet(Detour.SEARCH_INTERVAL.toNanos() + 1);
        Await.await(() -> call().equals("m1"));
        assertThat(selector.candidates()).doesNotContain(at("member"));
    }

    @Test
    void noCallWaitsForAManagerThatAFirewallHides() {
        silent.addAll(List.of("m1", "m2", "m3"));
        for (int i = 0; i < 20; i++) {
            assertThat(call()).isEqualTo("entry");
        }
        assertThat(selector.candidates()).startsWith(at("entry")).endsWith(at("former"));
    }

    @Test
    void callsLeaveTheEntryPointOnceTheManagersHaveAnsweredAPing() {
        selector.onResponse(at("entry"));
        Await.await(() -> call().startsWith("m"));
    }

    @Test
    void eachNodeStaysWithOneManagerAndTheNodesSpreadOverAll() throws IOException {
        var managers = List.of(at("m1"), at("m2"), at("m3"));
        var used = new HashSet<String>();
        for (int node = 0; node < 20; node++) {
            var own = new ManagerSelector(
                    "node" + node,
                    () -> new ManagerSelector.Addresses(managers, List.of(), List.of()),
                    this::respond,
                    detour,
                    time);
            managers.forEach(own::onResponse);
            String first = own.call(this::respond);
            for (int i = 0; i < 5; i++) {
                assertThat(own.call(this::respond)).isEqualTo(first);
            }
            used.add(first);
        }
        assertThat(used).hasSize(3);
    }

    @Test
    void aFormerManagerIsTheLastResortAndEveryFailureIsNamed() {
        refusing.addAll(List.of("m1", "m2", "m3", "entry"));
        assertThat(call()).isEqualTo("former");
        refusing.remove("m2");
        assertThat(call()).isEqualTo("m2");
        refusing.addAll(List.of("m2", "former"));
        assertThat(call())
                .isEqualTo("no manager responds: entry:1 (refused), former:1 (refused), m1:1 (refused),"
                        + " m2:1 (refused), m3:1 (refused)");
    }

    @Test
    void aRejectionIsFinal() {
        var rejection = new RejectedException("no");
        assertThatThrownBy(() -> selector.call(_ -> {
                    throw rejection;
                }))
                .isSameAs(rejection);
    }
}
