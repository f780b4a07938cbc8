package io.dunlin.classfiles;

import java.io.Serializable;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.IntToLongFunction;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import java.util.function.ToIntFunction;
import java.util.function.ToLongFunction;
import java.util.stream.Stream;

/** Uses each kind of lambda and method reference, and returns the results. */
@SuppressWarnings("UnnecessaryLambda")
public final class LambdaScenarios implements Callable<List<Object>> {
    private final List<Object> results = new ArrayList<>();

    @Override
    public List<Object> call() {
        capturing((byte) 1, 'c', 3, 4L << 40, 5.5f, 6.5, true, new int[] {7});
        conversions();
        targets();
        results.add(constant().equals(constant()));
        results.add(new Derived().ofBase().get() + new Derived().ofDerived().get());
        results.add(((Named) () -> "name").greeting().get() + Named.fixed().get());
        results.add(((WithConstant) () -> 2).twice() + WithConstant.ONE.twice());
        results.add(((Supplier<String> & Serializable) () -> "serializable").get());
        results.add(new Letters().cleared());
        results.add(SelfStarting.HAS_RUN);
        uncheckedCall();
        return results;
    }

    private void capturing(byte b, char c, int i, long l, float f, double d, boolean z, int[] array) {
        Stream.<Supplier<Object>>of(
                        () -> "nothing",
                        () -> i,
                        () -> l,
                        () -> array[0],
                        () -> List.of(b, c, i, l, f, d, z, array[0]),
                        () -> List.of(d, results.size(), l))
                .map(Supplier::get)
                .forEach(results::add);
    }

    private void conversions() {
        results.add(((Function<Integer, Object>) Long::toHexString).apply(-1));
        results.add(((Function<Character, Object>) Long::toHexString).apply('a'));
        results.add(((Function<Boolean, Object>) LambdaScenarios::not).apply(true));
        results.add(((IntFunction<Object>) List::of).apply(1));
        results.add(((IntToLongFunction) Long::reverse).applyAsLong(1));
        results.add(((ToLongFunction<String>) String::length).applyAsLong("four"));
        results.add(((ToDoubleFunction<String>) Integer::valueOf).applyAsDouble("5"));
        results.add(((ToIntFunction<Supplier<Short>>) Supplier::get).applyAsInt(() -> (short) -6));
        ((LongConsumer) this::record).accept(7);
        ((BiConsumer<List<Object>, String>) List::add).accept(results, "discarded result");
    }

    private void targets() {
        results.add(((Function<String, Base>) Base::new).apply("constructor").name);
        results.add(((Function<Base, String>) Base::secret).apply(new Base("private")));
        results.add(((IntFunction<int[]>) int[]::new).apply(3).length);
        results.add(((Function<Runnable, Boolean>) results::equals).apply(() -> {}));
        try {
            ((Consumer<String>) Integer::parseInt).accept("x");
        } catch (NumberFormatException e) {
            results.add(e.toString());
        }
    }

    @SuppressWarnings("unchecked")
    private void uncheckedCall() {
        Consumer<?> ofStrings = (Consumer<String>) results::add;
        try {
            ((Consumer<Object>) ofStrings).accept(1);
        } catch (ClassCastException e) {
            results.add("refused");
        }
    }

    private long record(long value) {
        results.add(value);
        return value;
    }

    private static boolean not(boolean value) {
        return !value;
    }

    private static Object constant() {
        return (Runnable) () -> {};
    }

    static class Base {
        final String name;

        private Base(String name) {
            this.name = name;
        }

        private String secret() {
            return name;
        }

        Supplier<String> ofBase() {
            return supplier();
        }

        private Supplier<String> supplier() {
            return () -> "base of " + name;
        }
    }

    /** The body of its lambda has the same name as that in its superclass, and must not override it. */
    static final class Derived extends Base {
        Derived() {
            super("derived");
        }

        Supplier<String> ofDerived() {
            return supplier();
        }

        private Supplier<String> supplier() {
            return () -> "itself " + name;
        }
    }

    interface Named {
        String name();

        default Supplier<String> greeting() {
            return () -> "hello " + name();
        }

        static Supplier<String> fixed() {
            return () -> "fixed";
        }
    }

    /** The JVM initializes this interface before any class that implements it. */
    @SuppressWarnings("ClassInitializationDeadlock")
    interface WithConstant {
        WithConstant ONE = () -> 1;

        int value();

        default int twice() {
            return 2 * value();
        }
    }

    /** Its static initializer waits for a thread that runs one of its instance methods. */
    static final class SelfStarting {
        static final boolean HAS_RUN = new SelfStarting().runInThread();

        private final CompletableFuture<Boolean> hasRun = new CompletableFuture<>();

        private boolean runInThread() {
            new Thread(this::run).start();
            return hasRun.completeOnTimeout(false, 1, TimeUnit.MINUTES).join();
        }

        private void run() {
            hasRun.complete(true);
        }
    }

    /** Refers to a protected method of another package. */
    static final class Letters extends AbstractList<String> {
        private final List<String> letters = new ArrayList<>(List.of("a", "b"));

        List<String> cleared() {
            ((BiConsumer<Integer, Integer>) this::removeRange).accept(0, 1);
            return letters;
        }

        @Override
        public String get(int index) {
            return letters.get(index);
        }

        @Override
        public String remove(int index) {
            return letters.remove(index);
        }

        @Override
        public int size() {
            return letters.size();
        }
    }
}
