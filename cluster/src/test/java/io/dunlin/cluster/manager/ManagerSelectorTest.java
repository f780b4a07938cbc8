package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.rpc.RejectedException;
import io.dunlin.testkit.Await;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs the selector against addresses that respond, refuse, or never answer. It opens no socket. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class ManagerSelectorTest {
    private final Set<String> silent = ConcurrentHashMap.newKeySet();
    private final Set<String> refusing = ConcurrentHashMap.newKeySet();
    private final CompletableFuture<Boolean> end = new CompletableFuture<>();
    private final ManagerSelector selector = new ManagerSelector(
            () -> new ManagerSelector.Addresses(
                    List.of(at("m1"), at("m2"), at("m3")), List.of(at("entry")), List.of(at("former"))),
            this::respond,
            Host.of(Clock.systemUTC(), new SecureRandom()));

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
    void noCallWaitsForAManagerThatAFirewallHides() {
        silent.addAll(List.of("m1", "m2", "m3"));
        for (int i = 0; i < 20; i++) {
            assertThat(call()).isEqualTo("entry");
        }
        assertThat(selector.candidates()).startsWith(at("entry")).endsWith(at("former"));
    }

    @Test
    void callsSpreadOverTheManagersOnceTheyHaveAnsweredAPing() {
        selector.onResponse(at("entry"));
        Set<String> used = ConcurrentHashMap.newKeySet();
        Await.await(() -> used.add(call()) && used.containsAll(List.of("m1", "m2", "m3")));
        for (int i = 0; i < 20; i++) {
            assertThat(call()).startsWith("m");
        }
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
