package io.dunlin.ipsec.aead;

import java.util.ArrayList;
import java.util.List;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The engines that this machine has, each of which gave right answers, with how fast they were. */
public final class AeadEngines {
    /** Whether an engine can be used here. */
    public sealed interface Probe {
        record Found(AeadEngine engine) implements Probe {}

        record Missing(String engine, String why) implements Probe {}
    }

    /**
     * An engine that passed its test.
     *
     * @param nanosPerKilobyte to seal with AES-128, in a long text, the best of a few runs in a JVM that just started: good enough to choose by,
     *     not to quote
     */
    public record Tested(AeadEngine engine, long nanosPerKilobyte) {}

    /** An engine that is not loaded yet. */
    private record Candidate(String name, Supplier<Probe> probe) {}

    /** The fastest for packets first (docs/adr/0016). The JDK's is always there, so Bouncy Castle is taken by its name alone. */
    private static final List<Candidate> CANDIDATES = List.of(
            new Candidate("ipsec-mb", IpsecMb::probe),
            new Candidate("OpenSSL", Openssl::probe),
            new Candidate("JDK", () -> new Probe.Found(new JdkCipher())),
            new Candidate("Bouncy Castle", BouncyCastle::probe));

    private final List<Tested> tested;
    private final List<Probe.Missing> missing;

    private AeadEngines(List<Tested> tested, List<Probe.Missing> missing) {
        this.tested = tested;
        this.missing = missing;
    }

    /**
     * Returns the best engine for packets that this machine has: ipsec-mb, else OpenSSL, else the JDK's. It loads no other, where {@link #find} loads all.
     *
     * @throws IllegalStateException if it gives a wrong answer
     */
    public static AeadEngine loadBest() {
        for (Candidate candidate : CANDIDATES) {
            if (candidate.probe().get() instanceof Probe.Found(AeadEngine engine)) {
                return SelfTest.checked(engine);
            }
        }
        throw new AssertionError("the JDK's engine is always there");
    }

    /**
     * Returns the engine that {@link #named} would, and loads no other unless it is missing.
     *
     * @throws IllegalArgumentException if there is none, naming those that there are, and why others are missing
     * @throws IllegalStateException if it gives a wrong answer
     */
    public static AeadEngine load(String name) {
        for (Candidate candidate : CANDIDATES) {
            if (begins(candidate.name(), name) && candidate.probe().get() instanceof Probe.Found(AeadEngine engine)) {
                return SelfTest.checked(engine);
            }
        }
        return find(() -> 0).named(name);
    }

    /**
     * Loads all engines, and tries and measures those that are there; takes some tenths of a second.
     *
     * @param nanoTime a monotonic clock, to measure by
     * @throws IllegalStateException if one gives a wrong answer: a machine whose AES is wrong is not to be trusted with any
     */
    public static AeadEngines find(LongSupplier nanoTime) {
        var tested = new ArrayList<Tested>();
        var missing = new ArrayList<Probe.Missing>();
        for (Candidate candidate : CANDIDATES) {
            switch (candidate.probe().get()) {
                case Probe.Found(AeadEngine engine) -> tested.add(new Tested(engine, SelfTest.run(engine, nanoTime)));
                case Probe.Missing it -> missing.add(it);
            }
        }
        return new AeadEngines(List.copyOf(tested), List.copyOf(missing));
    }

    /** In the order of preference: {@link #loadBest} takes the first. */
    public List<Tested> tested() {
        return tested;
    }

    public List<Probe.Missing> missing() {
        return missing;
    }

    /** The fastest, but Bouncy Castle by its name alone: interpreted, the JDK's is as slow, and twenty times faster once it is compiled. */
    public AeadEngine fastest() {
        Tested best = tested.getFirst();
        for (Tested each : tested) {
            if (!(each.engine() instanceof BouncyCastle) && each.nanosPerKilobyte() < best.nanosPerKilobyte()) {
                best = each;
            }
        }
        return best.engine();
    }

    /**
     * The engine whose name begins with {@code name}, in any case: {@code ipsec-mb}, {@code openssl}, {@code jdk}, {@code bouncy}.
     *
     * @throws IllegalArgumentException if there is none, naming those that there are, and why others are missing
     */
    public AeadEngine named(String name) {
        for (Tested each : tested) {
            if (begins(each.engine().name(), name)) {
                return each.engine();
            }
        }
        var names = tested.stream().map(each -> each.engine().name()).toList();
        var whyNot =
                missing.stream().map(each -> each.engine() + ": " + each.why()).toList();
        throw new IllegalArgumentException("no AEAD engine \"" + name + "\"; there are " + String.join(", ", names)
                + (whyNot.isEmpty() ? "" : " (missing: " + String.join("; ", whyNot) + ")"));
    }

    private static boolean begins(String name, String wanted) {
        return !wanted.isEmpty() && name.regionMatches(true, 0, wanted, 0, wanted.length());
    }
}
