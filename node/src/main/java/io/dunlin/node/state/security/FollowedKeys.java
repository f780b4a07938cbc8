package io.dunlin.node.state.security;

import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.Problem;
import io.dunlin.node.syntax.files.KeyFileReader;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.stream.Collectors;

/**
 * Keeps a running node's key ring equal to its key file (docs/adr/0076). The exception is a key that leaves the file while
 * it is the primary key: the members that have not seen the change yet still send with it, so it is accepted a while longer.
 */
public final class FollowedKeys extends FollowedFile {
    /** Kubernetes takes up to two minutes by default to update a mounted Secret in every pod. */
    static final Duration GRACE = Duration.ofMinutes(5);

    private final KeyRing ring;
    private final LongSupplier nanoClock;

    /** When each former primary key has left the file. All of them are in the ring. Written under this object's lock. */
    private final Map<KeyRing.Key, Long> retiring = new ConcurrentHashMap<>();

    private FollowedKeys(Path file, KeyRing ring, LongSupplier nanoClock, Consumer<String> report) {
        super("key file", file, report);
        this.ring = ring;
        this.nanoClock = nanoClock;
    }

    /** Returns a follower that has not been started, or empty if the ring was not read from a file that can be read again. */
    public static Optional<FollowedKeys> of(KeyRing ring, LongSupplier nanoClock, Consumer<String> report) {
        return ring.file().map(file -> new FollowedKeys(file, ring, nanoClock, report));
    }

    @Override
    public List<Problem> problems() {
        var problems = new ArrayList<>(super.problems());
        long now = nanoClock.getAsLong();
        String accepted = retiring.entrySet().stream()
                .sorted(Map.Entry.comparingByValue())
                .map(entry -> "key " + entry.getKey().fingerprint() + " has left the file, but is accepted for another "
                        + Math.max(1, GRACE.minusNanos(now - entry.getValue()).toSeconds()) + " s")
                .collect(Collectors.joining("; "));
        if (!accepted.isEmpty()) {
            problems.add(new Problem(
                    Problem.SECURITY,
                    subject,
                    accepted + ": give every member the new file, or restart this node to refuse it now"));
        }
        return problems;
    }

    @Override
    public synchronized void poll() {
        Map.copyOf(retiring).forEach((key, since) -> {
            if (nanoClock.getAsLong() - since >= GRACE.toNanos()) {
                retiring.remove(key);
                change(ring::remove, key);
            }
        });
        super.poll();
    }

    @Override
    protected Optional<String> apply() {
        String before = describe();
        try (KeyRing wanted = KeyFileReader.read(file)) {
            KeyRing.Key primary = ring.primary();
            List<KeyRing.Key> absent = ring.keys().stream()
                    .filter(key -> wanted.keys().stream().noneMatch(other -> isSame(key, other)))
                    .toList();
            List<KeyRing.Key> kept = absent.stream()
                    .filter(key -> key.equals(primary) || retiring.containsKey(key))
                    .toList();
            if (wanted.keys().size() + kept.size() > KeyRing.MAX_KEYS) {
                throw new IllegalArgumentException("key file " + file + " has too many keys: the maximum is "
                        + KeyRing.MAX_KEYS + ", including " + kept.size() + " that it replaces");
            }
            absent.stream().filter(key -> !kept.contains(key)).forEach(key -> change(ring::remove, key));
            wanted.keys().forEach(key -> change(ring::install, key));
            change(ring::use, wanted.primary());
            retiring.keySet().retainAll(kept);
            kept.forEach(key -> retiring.putIfAbsent(key, nanoClock.getAsLong()));
        } catch (IllegalStateException e) { // The application has closed the ring.
            throw new IllegalArgumentException("key file " + file + " cannot be applied: " + e.getMessage(), e);
        }
        return Optional.of(describe()).filter(after -> !after.equals(before));
    }

    private String describe() {
        return ring.keys().stream()
                .map(key -> key.fingerprint()
                        + (retiring.containsKey(key) ? " for up to " + GRACE.toMinutes() + " minutes" : ""))
                .collect(Collectors.joining(", also accepting ", "using key ", ""));
    }

    private static boolean isSame(KeyRing.Key one, KeyRing.Key other) {
        return withBytes(one, first -> withBytes(other, second -> MessageDigest.isEqual(first, second)));
    }

    /** No operation is refused, because {@link #apply} makes room first and never removes the primary key. */
    private static void change(Function<byte[], KeyRing.Outcome> operation, KeyRing.Key key) {
        var _ = withBytes(key, operation);
    }

    private static <T> T withBytes(KeyRing.Key key, Function<byte[], T> use) {
        byte[] bytes = Objects.requireNonNull(key.getEncoded(), "the key has been wiped");
        try {
            return use.apply(bytes);
        } finally {
            Arrays.fill(bytes, (byte) 0);
        }
    }
}
