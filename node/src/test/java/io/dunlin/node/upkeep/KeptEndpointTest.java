package io.dunlin.node.upkeep;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Checks that an endpoint follows its workload's namespace. The test triggers each reconciliation pass, with a fake
 * namespace and node.
 */
class KeptEndpointTest {
    private final List<String> lines = new ArrayList<>();
    private final List<Exception> failures = new ArrayList<>();
    private final Deque<String> refusals = new ArrayDeque<>();
    private @Nullable Object namespace;
    private int attached;

    private final KeptEndpoint endpoint = new KeptEndpoint(
            "web.1",
            new Workload() {
                @Override
                public Optional<Object> identity() {
                    return Optional.ofNullable(namespace);
                }

                @Override
                public String absence() {
                    return "there is none";
                }
            },
            this::attach,
            lines::add);

    private Attachment.Undo attach() throws IOException {
        if (!failures.isEmpty()) {
            switch (failures.removeFirst()) {
                case IOException e -> throw e;
                case RuntimeException e -> throw e;
                case Exception e -> throw new AssertionError(e);
            }
        }
        attached++;
        return new Attachment.Undo() {
            @Override
            public void close() {
                attached--;
            }

            @Override
            public Optional<String> outdated() {
                return Optional.ofNullable(refusals.pollFirst());
            }
        };
    }

    @Test
    void waitsForANamespaceThatIsNotThereAndSaysSoOnce() {
        endpoint.look();
        endpoint.look();
        assertThat(endpoint.isSettled()).isTrue();
        assertThat(lines).containsExactly("endpoint web.1 waits: there is none");
        assertThat(endpoint.waitsFor()).contains("there is none");

        namespace = "first";
        endpoint.look();
        assertThat(endpoint.waitsFor()).isEmpty();
        assertThat(attached).isEqualTo(1);
    }

    @Test
    void goesWithItsNamespaceAndComesBackWithIt() {
        namespace = "first";
        endpoint.look();
        endpoint.look();
        assertThat(attached).isEqualTo(1);

        namespace = null;
        endpoint.look();
        endpoint.look();
        assertThat(attached).isZero();
        assertThat(lines).containsExactly("endpoint web.1 is detached: there is none");

        namespace = "second";
        endpoint.look();
        assertThat(attached).isEqualTo(1);
    }

    @Test
    void isAttachedAnewWhereANamespaceWasReplacedBetweenTwoLooks() {
        namespace = "first";
        endpoint.look();
        namespace = "second";
        endpoint.look();
        assertThat(attached).isEqualTo(1);
        assertThat(lines).containsExactly("endpoint web.1 is detached: its namespace was recreated");
    }

    @Test
    void isAttachedAnewWhereItsAddressIsAnothers() {
        namespace = "first";
        endpoint.look();
        refusals.add("10.0.0.2 is granted to db");
        endpoint.look();
        endpoint.look();
        assertThat(attached).isEqualTo(1);
        assertThat(lines).containsExactly("endpoint web.1 gets another address: 10.0.0.2 is granted to db");
    }

    @Test
    void triesAgainWithAGrowingPauseAndSaysEachReasonOnce() {
        namespace = "first";
        for (int i = 0; i < 8; i++) {
            failures.add(new IOException("node h2 does not answer"));
        }
        var pauses = new ArrayList<Long>();
        for (int i = 0; i < 8; i++) {
            pauses.add(endpoint.look().toMillis());
            assertThat(endpoint.isSettled()).isFalse();
        }
        assertThat(pauses).containsExactly(250L, 500L, 1000L, 2000L, 4000L, 8000L, 15_000L, 15_000L);
        assertThat(lines).containsExactly("endpoint web.1 waits: node h2 does not answer");
        assertThat(endpoint.waitsFor()).contains("node h2 does not answer");

        assertThat(endpoint.look()).isEqualTo(KeptEndpoint.LOOK);
        assertThat(endpoint.isSettled()).isTrue();
        assertThat(attached).isEqualTo(1);
    }

    @Test
    void failsAtOnceForWhatWaitingCannotMendUnlessItHasBeenUp() {
        namespace = "first";
        failures.add(new IllegalArgumentException("no such address"));
        assertThatThrownBy(endpoint::look).hasMessage("no such address");

        endpoint.look();
        namespace = "second";
        failures.add(new IllegalArgumentException("no such address"));
        assertThat(endpoint.look()).isEqualTo(Duration.ofMillis(250));
        endpoint.look();
        assertThat(attached).isEqualTo(1);
    }
}
