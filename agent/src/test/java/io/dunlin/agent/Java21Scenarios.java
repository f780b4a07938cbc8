package io.dunlin.agent;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;
import static java.lang.foreign.ValueLayout.JAVA_LONG_UNALIGNED;

import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.SequencedMap;
import java.util.SequencedSet;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ThreadFactory;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Ordinary Java 21 code for {@link ReplacementsTest}. Each public method is one scenario, which notes what it sees. */
public final class Java21Scenarios {
    private static final long[] NUMBERS = {Long.MIN_VALUE, Integer.MIN_VALUE, -7, -2, -1, 0, 1, 2, 7, Long.MAX_VALUE};

    public final List<String> results = Collections.synchronizedList(new ArrayList<>());

    private void note(@Nullable Object... values) {
        results.add(Arrays.deepToString(values));
    }

    /** Notes the result, or the class of the exception. */
    private void attempt(Callable<?> action) {
        try {
            note(action.call());
        } catch (Exception e) {
            note(e.getClass());
        }
    }

    public void lists() {
        var list = new ArrayList<>(List.of("b"));
        List<String> reversed = list.reversed();
        list.addFirst("a");
        list.addLast("c");
        note(list, reversed, list.getFirst(), list.getLast(), reversed.getFirst());
        for (int i = 0; i < 2; i++) {
            attempt(list::removeFirst);
            attempt(list::removeLast);
        }
        attempt(list::getFirst);
        attempt(list::getLast);
        note(Stream.of(List.of(1, 2)).map(List::getLast).toList(), new ArrayDeque<>(List.of(3)).getFirst());
        var numbers = new ArrayList<>(List.of(1, 2, 3, 4, 5, 6, 7));
        Collections.shuffle(numbers, new SplittableRandom(1));
        note(numbers);
    }

    public void sets() {
        SequencedSet<String> set = new LinkedHashSet<>(List.of("a", "b"));
        set.addLast("a");
        note(set, set.getFirst(), new TreeSet<>(set).removeFirst(), HashSet.newHashSet(3));
        for (int i = 0; i < 3; i++) {
            attempt(set::removeFirst);
        }
        attempt(set::getFirst);
    }

    public void maps() {
        SequencedMap<String, Integer> map = new LinkedHashMap<>();
        note(map.firstEntry(), map.pollFirstEntry(), map.putLast("a", 1), map.putLast("b", 2), map.putLast("a", 3));
        note(map, map.reversed().keySet(), new TreeMap<>(map).sequencedValues(), HashMap.newHashMap(3));
        note(map.firstEntry(), map.pollFirstEntry(), map);
        attempt(() -> map.firstEntry().setValue(0));
    }

    public void arithmetic() {
        for (long a : NUMBERS) {
            note(Duration.ofNanos(a).isPositive());
            for (long b : NUMBERS) {
                attempt(() -> Math.ceilDiv(a, b));
                attempt(() -> Math.ceilDiv(a, (int) b));
                attempt(() -> Math.ceilDiv((int) a, (int) b));
                attempt(() -> Math.clamp(a, b, 2L));
                attempt(() -> Math.clamp(a, (int) b, 2));
                attempt(() -> Math.clamp((double) a, b == 1 ? Double.NaN : (double) b, 2.0));
            }
        }
    }

    sealed interface Shape {}

    enum Round implements Shape {
        CIRCLE {},
        OVAL
    }

    record Square(int side) implements Shape {
        @Override
        public int side() {
            return 12 / side;
        }
    }

    public void switches() {
        for (Shape shape : Arrays.asList(Round.CIRCLE, Round.OVAL, new Square(1), new Square(6), null)) {
            note(describe(shape));
        }
        try {
            note(describe(new Square(0)));
        } catch (MatchException e) {
            note(e.getCause() instanceof ArithmeticException);
        }
        for (String text : List.of("a", "bb", "c")) {
            note(
                    switch (text) {
                        case "a" -> 1;
                        case String longer when longer.length() > 1 -> 2;
                        default -> 3;
                    },
                    switch (Character.valueOf(text.charAt(0))) {
                        case 'a' -> 1;
                        case Character _ -> 2;
                    },
                    switch (Integer.valueOf(text.length())) {
                        case 1 -> 1;
                        case Integer _ -> 2;
                    });
        }
    }

    private static String describe(@Nullable Shape shape) {
        return switch (shape) {
            case null -> "nothing";
            case Round.CIRCLE -> "circle";
            case Round.OVAL -> "oval";
            case Square(int side) when side > 5 -> "large square";
            case Square _ -> "square";
        };
    }

    public void threadBuilders() throws InterruptedException {
        var inherited = new InheritableThreadLocal<String>();
        inherited.set("inherited");
        Runnable report = () -> {
            Thread self = Thread.currentThread();
            note(self.getName(), self.isDaemon(), inherited.get());
        };
        Thread.startVirtualThread(report).join();
        Thread.ofPlatform().name("user").daemon(false).start(report).join();
        note(Thread.currentThread().isVirtual());
        for (Thread.Builder builder :
                List.of(Thread.ofVirtual(), Thread.ofPlatform().daemon())) {
            Function<Runnable, Thread> start = builder.name("worker-", 7)::start;
            start.apply(report).join();
            ThreadFactory factory = builder.factory();
            note(
                    builder.unstarted(report).getName(),
                    builder.name("other").unstarted(report).getState());
            note(factory.newThread(report).getName(), factory.newThread(report).getName());
            builder.inheritInheritableThreadLocals(false).start(report).join();
            builder.uncaughtExceptionHandler((_, e) -> note(e.getClass()))
                    .start(() -> note(List.of().iterator().next()))
                    .join();
        }
        inherited.remove();
    }

    public void waits() throws InterruptedException {
        var release = new CompletableFuture<Boolean>();
        Thread thread = Thread.ofVirtual().unstarted(() -> note(release.join()));
        attempt(() -> thread.join(Duration.ZERO));
        thread.start();
        note(thread.join(Duration.ZERO), thread.join(Duration.ofNanos(1)), thread.join(Duration.ofSeconds(-1)));
        release.complete(true);
        note(thread.join(Duration.ofSeconds(Long.MAX_VALUE)));
        for (long seconds : new long[] {-1, 0, Long.MAX_VALUE}) {
            Thread.currentThread().interrupt();
            attempt(() -> {
                Thread.sleep(Duration.ofSeconds(seconds));
                return "slept";
            });
            note(Thread.interrupted());
        }
    }

    public void executors() throws InterruptedException {
        var allRunning = new CountDownLatch(20);
        var tasks = new ArrayList<Future<Boolean>>();
        try (ExecutorService executor = Executors.newVirtualThreadPerTaskExecutor()) {
            for (int i = 0; i < 20; i++) {
                tasks.add(executor.submit(() -> {
                    allRunning.countDown();
                    allRunning.await();
                    return Thread.currentThread().isDaemon();
                }));
            }
        }
        note(tasks.stream().map(Future::resultNow).toList());

        var running = new CountDownLatch(1);
        ExecutorService executor =
                Executors.newThreadPerTaskExecutor(Thread.ofVirtual().factory());
        executor.execute(() -> attempt(() -> {
            running.countDown();
            return new CompletableFuture<>().get();
        }));
        running.await();
        Thread.currentThread().interrupt();
        executor.close();
        note(Thread.interrupted(), executor.isTerminated());
        attempt(() -> executor.submit(() -> 1).get());
    }

    public void futures() {
        var cancelled = new FutureTask<>(() -> 1);
        cancelled.cancel(false);
        var done = new FutureTask<>(() -> 2);
        done.run();
        var failed = CompletableFuture.<Integer>failedFuture(new IOException("failed"));
        for (Future<Integer> future : List.of(cancelled, done, failed, new CompletableFuture<Integer>())) {
            Thread.currentThread().interrupt();
            note(future.state(), future.state() == Future.State.SUCCESS);
            attempt(() -> future.resultNow() + 1);
            attempt(future::exceptionNow);
            note(Thread.interrupted());
        }
    }

    public void constructors() {
        BiFunction<String, Throwable, SocketException> reference = SocketException::new;
        for (SocketException e : List.of(
                new SocketException(results.isEmpty() ? "outer" : "", new SocketException("inner", new IOException())),
                reference.apply("referenced", new IOException()))) {
            note(e, e.getCause());
        }
    }

    public void segments() {
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer buffer = ByteBuffer.allocateDirect(40).position(8);
            for (MemorySegment segment :
                    List.of(arena.allocate(32, 64), Arena.ofAuto().allocate(32), MemorySegment.ofBuffer(buffer))) {
                note(segment.isNative(), segment.byteSize(), segment.toArray(JAVA_BYTE));
                segment.set(JAVA_LONG, 0, 0x0102030405060708L);
                segment.set(JAVA_INT, 8, -2);
                segment.set(JAVA_BYTE, 31, (byte) 9);
                note(segment.get(JAVA_INT, 4), segment.get(JAVA_LONG_UNALIGNED, 3), segment.get(JAVA_BYTE, 31));
                MemorySegment.copy(segment, 0, segment, 2, 12);
                MemorySegment.copy(new byte[] {5, 6, 7}, 1, segment, JAVA_BYTE, 20, 2);
                segment.asSlice(24, 4).fill((byte) 1).copyFrom(MemorySegment.ofArray(new byte[] {3}));
                var array = new byte[6];
                MemorySegment.copy(segment, JAVA_BYTE, 1, array, 2, 4);
                note(array, segment.toArray(JAVA_BYTE), segment.asByteBuffer().getInt(), buffer.get(9));
                for (long offset : new long[] {-4, 32, 1L << 32}) {
                    attempt(() -> segment.get(JAVA_INT, offset));
                    attempt(() -> segment.asSlice(offset, 1));
                }
                note(segment.fill((byte) 0).toArray(JAVA_BYTE));
            }
            note(
                    arena.allocate(1, 64).asByteBuffer().alignmentOffset(0, 64),
                    arena.allocate(0).byteSize());
            note(MemorySegment.ofArray(new byte[1]).isNative(), MemorySegment.NULL.byteSize(), JAVA_INT.byteSize());
        }
    }
}
