package io.dunlin.node.reconcile.loops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that an endpoint follows its workload's namespace. The test triggers each reconciliation pass, with a fake
 * namespace and node.
 */
class EndpointReconcilerTest {
    private final List<String> lines = new ArrayList<>();
    private final List<Exception> failures = new ArrayList<>();
    private final Deque<String> refusals = new ArrayDeque<>();
    private @Nullable Object namespace;
    private int attached;

    private final EndpointReconciler endpoint = new EndpointReconciler(
            "web.1",
            new Workload() {
                @Override
                public Optional<Object> identity() {
                    return Optional.ofNullable(namespace);
                }

                @Override
                public String missingReason() {
                    return "there is none";
                }
            },
            this::attach,
            lines::add);

    private ResourceFactory.Handle attach() throws IOException {
        if (!failures.isEmpty()) {
            switch (failures.removeFirst()) {
                case IOException e -> throw e;
                case RuntimeException e -> throw e;
                case Exception e -> throw new AssertionError(e);
            }
        }
        attached++;
        return new ResourceFactory.Handle() {
            @Override
            public void close() {
                attached--;
            }

            @Override
            public Optional<String> staleReason() {
                return Optional.ofNullable(refusals.pollFirst());
            }
        };
    }

    @Test
    void waitsForAMissingNamespaceAndLogsItOnce() {
        endpoint.reconcile();
        endpoint.reconcile();
        assertThat(endpoint.isSettled()).isTrue();
        assertThat(lines).containsExactly("endpoint web.1 waits: there is none");
        assertThat(endpoint.pendingReason()).contains("there is none");

        namespace = "first";
        endpoint.reconcile();
        assertThat(endpoint.pendingReason()).isEmpty();
        assertThat(attached).isEqualTo(1);
    }

    @Test
    void isDetachedAndReattachedWithItsNamespace() {
        namespace = "first";
        endpoint.reconcile();
        endpoint.reconcile();
        assertThat(attached).isEqualTo(1);

        namespace = null;
        endpoint.reconcile();
        endpoint.reconcile();
        assertThat(attached).isZero();
        assertThat(lines).containsExactly("endpoint web.1 is detached: there is none");

        namespace = "second";
        endpoint.reconcile();
        assertThat(attached).isEqualTo(1);
    }

    @Test
    void isReattachedIfTheNamespaceWasReplacedBetweenPolls() {
        namespace = "first";
        endpoint.reconcile();
        namespace = "second";
        endpoint.reconcile();
        assertThat(attached).isEqualTo(1);
        assertThat(lines).containsExactly("endpoint web.1 is detached: its namespace was recreated");
    }

    @Test
    void isReattachedIfItsAddressIsAllocatedToAnother() {
        namespace = "first";
        endpoint.reconcile();
        refusals.add("10.0.0.2 is granted to db");
        endpoint.reconcile();
        endpoint.reconcile();
        assertThat(attached).isEqualTo(1);
        assertThat(lines).containsExactly("endpoint web.1 needs a new address: 10.0.0.2 is granted to db");
    }

    @Test
    void isCurrentExactlyWhileAPassWouldChangeNothing() {
        for (Object next : Arrays.asList(null, "first", "second", null, "third")) {
            namespace = next;
            assertThat(endpoint.isCurrent()).as("before the pass for %s", next).isFalse();
            endpoint.reconcile();
            assertThat(endpoint.isCurrent()).as("after the pass for %s", next).isTrue();
        }

        refusals.add("10.0.0.2 is granted to db");
        assertThat(endpoint.isCurrent()).isFalse();

        namespace = "fourth";
        failures.add(new IOException("node h2 does not answer"));
        endpoint.reconcile();
        assertThat(endpoint.isCurrent()).isFalse();
    }

    @Test
    void retriesWithBackoffAndLogsEachReasonOnce() {
        namespace = "first";
        for (int i = 0; i < 8; i++) {
            failures.add(new IOException("node h2 does not answer"));
        }
        var pauses = new ArrayList<Long>();
        for (int i = 0; i < 8; i++) {
            pauses.add(endpoint.reconcile().toMillis());
            assertThat(endpoint.isSettled()).isFalse();
        }
        assertThat(pauses).containsExactly(250L, 500L, 1000L, 2000L, 4000L, 8000L, 15_000L, 15_000L);
        assertThat(lines).containsExactly("endpoint web.1 waits: node h2 does not answer");
        assertThat(endpoint.pendingReason()).contains("node h2 does not answer");

        assertThat(endpoint.reconcile()).isEqualTo(EndpointReconciler.ATTACHED_POLL_INTERVAL);
        assertThat(endpoint.isSettled()).isTrue();
        assertThat(attached).isEqualTo(1);
    }

    @Test
    void failsImmediatelyOnAPermanentErrorUnlessItHasBeenUp() {
        namespace = "first";
        failures.add(new IllegalArgumentException("no such address"));
        assertThatThrownBy(endpoint::reconcile).hasMessage("no such address");

        endpoint.reconcile();
        namespace = "second";
        failures.add(new IllegalArgumentException("no such address"));
        assertThat(endpoint.reconcile()).isEqualTo(Duration.ofMillis(250));
        endpoint.reconcile();
        assertThat(attached).isEqualTo(1);
    }
}
