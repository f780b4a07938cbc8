package io.dunlin.ipam;

import io.dunlin.ipam.Result.Granted;
import io.dunlin.ipam.Result.Refused;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A typed wrapper around a {@link NumberPool}, which maps the pool's numbers to addresses, subnets or plain integers.
 *
 * @param <T> the type of the values
 */
final class ValuePool<T extends Comparable<T>> {
    /**
     * Maps the pool's numbers to values, and supplies the pool's display name. Names are built on demand instead of
     * being stored, because there may be a million pools.
     */
    interface Mapping<T> {
        T valueOf(long number);

        /** Returns the display name of the whole pool, for error messages. */
        String name();

        /** Returns the display name of one allocation range of the pool, for usage reports and warnings. */
        String nameOf(Segment segment);
    }

    private final NumberPool numbers;
    private final Mapping<T> mapping;

    ValuePool(NumberPool numbers, Mapping<T> mapping) {
        this.numbers = numbers;
        this.mapping = mapping;
    }

    NumberPool numbers() {
        return numbers;
    }

    Result<T> request(Requester requester, long nowMillis) {
        return result(numbers.request(requester, nowMillis), CellTree.NONE, requester);
    }

    Result<T> claim(long number, Requester requester, long nowMillis) {
        return result(numbers.claim(number, requester, nowMillis), number, requester);
    }

    Result<T> release(long number, Requester requester, long nowMillis) {
        return result(numbers.release(number, requester, nowMillis), number, requester);
    }

    private Result<T> result(NumberPool.Outcome outcome, long wanted, Requester requester) {
        long number = outcome.number();
        return switch (outcome.kind()) {
            case GRANTED, HELD, RELEASED -> new Granted<>(mapping.valueOf(number));
            case EXHAUSTED -> new Refused<>(exhausted());
            case INDEX_FULL ->
                Refusal.Invalid.because(
                        mapping.name() + " cannot record another named allocation: the requester index is full");
            case TAKEN -> new Refused<>(new Refusal.Taken(format(number)));
            case RESERVED -> new Refused<>(new Refusal.Reserved(format(number), mapping.name()));
            case IN_QUARANTINE -> new Refused<>(new Refusal.InQuarantine(format(number), numbers.quarantineMillis()));
            case HOLDS_ANOTHER -> new Refused<>(new Refusal.HoldsAnother(requester, format(number), format(wanted)));
            case NOT_HELD -> new Refused<>(new Refusal.NotHeld(requester, format(number)));
        };
    }

    Refusal exhausted() {
        long size = 0;
        long used = 0;
        for (Segment segment : numbers.segments()) {
            size += segment.size();
            used += segment.used();
        }
        return new Refusal.Exhausted(mapping.name(), size, used);
    }

    private String format(long number) {
        return String.valueOf(mapping.valueOf(number));
    }

    /** Returns a new map from the allocated values to their holders. */
    SortedMap<T, Requester> holders() {
        return holders(numbers.allocated());
    }

    /** Like {@link #holders()}, but omits the anonymous allocations whose numbers are not in {@code listed}. */
    SortedMap<T, Requester> holders(CellTree listed) {
        var holders = new TreeMap<T, Requester>();
        for (long number = listed.nextTaken(0); number != CellTree.NONE; number = listed.nextTaken(number + 1)) {
            holders.put(mapping.valueOf(number), Requester.ANONYMOUS);
        }
        numbers.index().forEach((requester, number) -> holders.put(mapping.valueOf(number), requester));
        return holders;
    }

    List<Usage> usage() {
        return numbers.segments().stream().map(this::usage).toList();
    }

    private Usage usage(Segment segment) {
        long inQuarantine = numbers.inQuarantine(segment);
        return new Usage(
                mapping.nameOf(segment),
                segment.size(),
                segment.used() - inQuarantine,
                inQuarantine,
                numbers.longestFreeRun(segment));
    }

    /** Notifies the listener of each allocation range whose utilization has crossed a warning threshold. */
    void warn(UsageListener listener) {
        for (Segment segment : numbers.segments()) {
            int percent = segment.warning();
            if (percent != 0) {
                new UsageWarning(percent, usage(segment)).deliverTo(listener);
            }
        }
    }
}
