package io.dunlin.ipsec.aead;

import io.dunlin.common.host.NativeCalls;
import io.dunlin.common.text.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The AES-GCM engines that are available on this machine and passed the self-test, with their measured speeds. */
public final class AeadEngines {
    /** The result of checking whether an engine is available. */
    public sealed interface Probe {
        /** The engine is available. */
        record Found(AeadEngine engine) implements Probe {}

        /**
         * An engine that cannot be used.
         *
         * @param engine the name of the engine
         * @param why the human-readable reason
         */
        record Missing(String engine, String why) implements Probe {}
    }

    /**
     * An AES-GCM implementation that passed the self-test, and its measured speed.
     *
     * @param nanosPerKilobyte the time in nanoseconds to encrypt one kilobyte of a long message with AES-128, taken as
     *     the best of a few runs in a cold JVM; this is accurate enough to choose an engine, but is not a benchmark
     *     result
     */
    public record Tested(AeadEngine engine, long nanosPerKilobyte) {}

    /** An engine that has not been loaded yet. */
    private record Candidate(String name, boolean isNative, Supplier<Probe> probe) {}

    private static final Candidate OPENSSL = nativeCandidate("OpenSSL", Openssl::probe);
    private static final Candidate JDK = new Candidate("JDK", false, () -> new Probe.Found(new JdkCipher()));

    /**
     * The AES-GCM implementations, ordered from fastest to slowest for packet-sized messages (docs/adr/0016). Bouncy
     * Castle comes after the JDK implementation, which is always available. Bouncy Castle is therefore used only if
     * requested by name.
     */
    private static final List<Candidate> CANDIDATES = List.of(
            nativeCandidate("ipsec-mb", IpsecMb::probe),
            OPENSSL,
            JDK,
            new Candidate("Bouncy Castle", false, BouncyCastle::probe));

    private final List<Tested> tested;
    private final List<Probe.Missing> missing;

    /** Whether the first engine leads to a {@link ConfiguredProvider}, so that speed does not decide. */
    private final boolean isConfigured;

    private AeadEngines(List<Tested> tested, List<Probe.Missing> missing, boolean isConfigured) {
        this.tested = tested;
        this.missing = missing;
        this.isConfigured = isConfigured;
    }

    /** Returns the candidates in order of preference, starting with the one that leads to a {@link ConfiguredProvider}. */
    private static List<Candidate> preference(boolean mayLoadLibraries) {
        if (ConfiguredProvider.isInJvm()) {
            return startingWith(JDK);
        }
        return mayLoadLibraries && ConfiguredProvider.isInOpenssl() ? startingWith(OPENSSL) : CANDIDATES;
    }

    private static List<Candidate> startingWith(Candidate first) {
        var order = new ArrayList<>(List.of(first));
        for (Candidate other : CANDIDATES) {
            if (!other.name().equals(first.name())) {
                order.add(other);
            }
        }
        return order;
    }

    private static Candidate nativeCandidate(String name, Supplier<Probe> probe) {
        return new Candidate(name, true, () -> probeNative(name, probe));
    }

    /** A native engine is only an optimization, so one that cannot be linked counts as missing. */
    static Probe probeNative(String name, Supplier<Probe> probe) {
        try {
            return probe.get();
        } catch (IllegalCallerException | NoSuchElementException | LinkageError e) {
            Module module = AeadEngines.class.getModule();
            return new Probe.Missing(
                    name,
                    module.isNativeAccessEnabled()
                            ? "cannot be linked: " + Objects.requireNonNullElse(e.getCause(), e)
                            : NativeCalls.describeMissingAccess(module.getName()));
        }
    }

    /**
     * Loads the fastest available AES-GCM implementation, trying ipsec-mb, OpenSSL and the JDK in that order. Unlike
     * {@link #find}, this method stops at the first one that is available. Without native access it loads no library,
     * because the JVM would either refuse, or warn and then grant that access to the whole class path.
     *
     * <p>A configured provider takes precedence over speed. The JDK's engine is chosen if the JVM's provider of AES-GCM has
     * FIPS in its name, and otherwise OpenSSL if its configuration replaces its default provider.
     *
     * @throws IllegalStateException if the engine fails the self-test
     */
    public static AeadEngine loadBest() {
        boolean hasNativeAccess = AeadEngines.class.getModule().isNativeAccessEnabled();
        for (Candidate candidate : preference(hasNativeAccess)) {
            if ((hasNativeAccess || !candidate.isNative())
                    && candidate.probe().get() instanceof Probe.Found(AeadEngine engine)) {
                return SelfTest.checked(engine);
            }
        }
        throw new AssertionError("the JDK's engine is always available");
    }

    /**
     * Loads the AES-GCM implementation with the given name, using the same matching rules as {@link #named}. Other
     * implementations are loaded only if the requested one is unavailable.
     *
     * @throws IllegalArgumentException if no such engine is available; the message lists the available engines and
     *     explains why others are missing
     * @throws IllegalStateException if the engine fails the self-test
     */
    public static AeadEngine load(String name) {
        for (Candidate candidate : CANDIDATES) {
            if (startsWithIgnoreCase(candidate.name(), name)
                    && candidate.probe().get() instanceof Probe.Found(AeadEngine engine)) {
                return SelfTest.checked(engine);
            }
        }
        return find(() -> 0).named(name);
    }

    /**
     * Loads, tests and measures all available engines. This takes a few tenths of a second.
     *
     * @param nanoTime a monotonic clock for the measurements
     * @throws IllegalStateException if any engine fails the self-test, because no engine can be trusted on a machine
     *     that computes AES incorrectly
     */
    public static AeadEngines find(LongSupplier nanoTime) {
        var tested = new ArrayList<Tested>();
        var missing = new ArrayList<Probe.Missing>();
        List<Candidate> order = preference(true);
        for (Candidate candidate : order) {
            switch (candidate.probe().get()) {
                case Probe.Found(AeadEngine engine) -> tested.add(new Tested(engine, SelfTest.run(engine, nanoTime)));
                case Probe.Missing it -> missing.add(it);
            }
        }
        boolean isConfigured =
                !order.getFirst().name().equals(CANDIDATES.getFirst().name());
        return new AeadEngines(List.copyOf(tested), List.copyOf(missing), isConfigured);
    }

    /** Returns the available engines in order of preference. {@link #loadBest} selects the first. */
    public List<Tested> tested() {
        return tested;
    }

    /** Returns the engines that are unavailable on this machine, each with the reason. */
    public List<Probe.Missing> missing() {
        return missing;
    }

    /**
     * Returns the AES-GCM implementation with the best measured speed, excluding Bouncy Castle. The measurement runs in
     * a cold JVM, where the JDK's implementation is as slow as Bouncy Castle. After JIT compilation, however, the JDK's
     * is twenty times faster. A configured provider takes precedence, as in {@link #loadBest}.
     */
    public AeadEngine fastest() {
        Tested best = tested.getFirst();
        if (isConfigured) {
            return best.engine();
        }
        for (Tested each : tested) {
            if (!(each.engine() instanceof BouncyCastle) && each.nanosPerKilobyte() < best.nanosPerKilobyte()) {
                best = each;
            }
        }
        return best.engine();
    }

    /**
     * Returns the engine whose name starts with {@code name}, ignoring case: {@code ipsec-mb}, {@code openssl},
     * {@code jdk} or {@code bouncy}.
     *
     * @throws IllegalArgumentException if no such engine is available; the message lists the available engines and
     *     explains why others are missing
     */
    public AeadEngine named(String name) {
        for (Tested each : tested) {
            if (startsWithIgnoreCase(each.engine().name(), name)) {
                return each.engine();
            }
        }
        var names = tested.stream().map(each -> each.engine().name()).toList();
        var whyNot =
                missing.stream().map(each -> each.engine() + ": " + each.why()).toList();
        throw new IllegalArgumentException("no AEAD engine \"" + Excerpt.of(name) + "\"; available: "
                + String.join(", ", names) + (whyNot.isEmpty() ? "" : " (missing: " + String.join("; ", whyNot) + ")"));
    }

    private static boolean startsWithIgnoreCase(String name, String prefix) {
        return !prefix.isEmpty() && name.regionMatches(true, 0, prefix, 0, prefix.length());
    }
}
