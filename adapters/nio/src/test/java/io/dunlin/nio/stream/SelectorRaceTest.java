package io.dunlin.nio.stream;

import static io.dunlin.nio.stream.TwoWorkloads.HOST;
import static io.dunlin.nio.stream.TwoWorkloads.WEB;
import static java.nio.channels.SelectionKey.OP_READ;
import static java.nio.channels.SelectionKey.OP_WRITE;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.nio.stream.TwoWorkloads.Pair;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.CancelledKeyException;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.Pipe;
import java.nio.channels.SelectableChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Races registration, cancellation, closing and interest changes against a selecting thread. Each test repeats its race
 * for a fixed time, so a slow machine runs fewer rounds but does not fail.
 */
@Timeout(120)
@SuppressWarnings("ThreadPriorityCheck") // Yielding lets three polling threads share two cores.
@Tag("slow")
class SelectorRaceTest {
    private static final long RACE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private interface Step {
        void run() throws Exception;
    }

    private final TwoWorkloads workloads = new TwoWorkloads();
    private final Selector selector = workloads.own(workloads.app.openSelector());
    private final AtomicReference<@Nullable Step> rivalStep = new AtomicReference<>();
    private final Background<Boolean> rival = Background.start(this::runRivalSteps);
    private volatile boolean isFinished;

    SelectorRaceTest() throws IOException {}

    @AfterEach
    void close() throws Exception {
        isFinished = true;
        try (workloads) {
            rival.result().get();
        }
    }

    @Test
    void aJdkChannelThatIsClosedWhileItRegistersReleasesItsDescriptor() throws Exception {
        repeatWhileSelecting(_ -> {}, () -> {
            Pipe pipe = workloads.app.openPipe();
            SelectableChannel sink = pipe.sink().configureBlocking(false);
            race(() -> registerUnlessClosed(sink), sink::close);
            assertReleased(pipe);
        });
        assertThat(selector.keys()).isEmpty();
    }

    @Test
    void aJdkChannelThatIsClosedWhileItsKeyIsCancelledReleasesItsDescriptor() throws Exception {
        repeatWhileSelecting(_ -> {}, () -> {
            Pipe pipe = workloads.app.openPipe();
            // The sink is always writable, so the selecting thread never sleeps.
            SelectionKey key = pipe.sink().configureBlocking(false).register(selector, OP_WRITE);
            selector.wakeup();
            race(key::cancel, pipe.sink()::close);
            assertReleased(pipe);
        });
        assertThat(selector.keys()).isEmpty();
    }

    @Test
    void aKeyThatIsCancelledBeforeItsRegistrationReturnsLeavesTheKeySet() throws Exception {
        SelectableChannel channel = workloads.connect(WEB).client().configureBlocking(false);
        repeatWhileSelecting(SelectionKey::cancel, () -> {
            race(() -> channel.register(selector, OP_WRITE), selector::wakeup);
            while (channel.isRegistered()) {
                selector.wakeup();
                Thread.yield();
            }
        });
        assertThat(selector.keys()).isEmpty();
    }

    @Test
    void dataThatArrivesWhileTheInterestSetChangesWakesTheSelection() throws Exception {
        Pair pair = workloads.connect(WEB);
        SelectionKey key = pair.client().configureBlocking(false).register(selector, OP_READ);
        // An idle host channel makes the selecting thread sleep in the JDK's selector.
        workloads.connect(HOST).client().configureBlocking(false).register(selector, OP_READ);
        var received = new Semaphore(0);
        Consumer<SelectionKey> read = _ -> {
            try {
                received.release(pair.client().read(ByteBuffer.allocate(1)));
            } catch (IOException e) {
                throw new AssertionError(e);
            }
        };
        repeatWhileSelecting(read, () -> {
            race(() -> pair.server().write(ByteBuffer.allocate(1)), () -> {
                for (int i = 0; i < 1000 && received.availablePermits() == 0; i++) {
                    key.interestOpsOr(OP_READ);
                }
            });
            assertThat(received.tryAcquire(30, TimeUnit.SECONDS))
                    .as("the selection has reported the byte")
                    .isTrue();
        });
    }

    private void registerUnlessClosed(SelectableChannel channel) {
        try {
            channel.register(selector, 0);
        } catch (ClosedChannelException | CancelledKeyException e) {
            assertThat(channel.isOpen()).isFalse();
        }
    }

    /** Asserts that the pipe's stream ends, which it does only when the descriptor of its sink has been released. */
    private void assertReleased(Pipe pipe) throws IOException {
        try (Pipe.SourceChannel source = pipe.source()) {
            source.configureBlocking(false);
            long start = System.nanoTime();
            while (source.read(ByteBuffer.allocate(1)) == 0) {
                assertThat(TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - start))
                        .as("seconds for which the descriptor has stayed open")
                        .isLessThan(20);
                selector.wakeup();
                Thread.yield();
            }
        }
    }

    /** Repeats a round while another thread selects, and then deregisters the keys that are still cancelled. */
    private void repeatWhileSelecting(Consumer<SelectionKey> action, Step round) throws Exception {
        var selecting = Background.start(() -> {
            while (!Thread.currentThread().isInterrupted()) {
                selector.select(action);
            }
            return selector.selectNow();
        });
        try {
            long start = System.nanoTime();
            do {
                round.run();
            } while (System.nanoTime() - start < RACE_NANOS);
        } finally {
            selecting.thread().interrupt();
            selecting.result().get();
        }
    }

    /** Runs two steps on different threads at almost the same time, and waits for both. */
    private void race(Step first, Step second) throws Exception {
        rivalStep.set(second);
        for (int spins = ThreadLocalRandom.current().nextInt(200); spins > 0; spins--) {
            Thread.onSpinWait();
        }
        first.run();
        while (rivalStep.get() != null) {
            if (rival.result().isDone()) {
                rival.result().get();
            }
            Thread.yield();
        }
    }

    /** Polls for steps instead of blocking, because waking a thread takes much longer than the races last. */
    private boolean runRivalSteps() throws Exception {
        while (!isFinished) {
            Step step = rivalStep.get();
            if (step == null) {
                Thread.yield();
            } else {
                step.run();
                rivalStep.set(null);
            }
        }
        return true;
    }
}
