package io.dunlin.ipam;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipam.Quarantine.Entry;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which stored states a pool accepts and which it rejects. */
class NumberPoolRestoreTest {
    private static final Requester A = new Requester("a");
    private static final Requester NOBODY = Requester.ANONYMOUS;

    /** Returns a pool of the numbers 1 to 100, restored at time 1000, in which 1 is reserved and 1 to 20 are taken. */
    private static NumberPool read() {
        NumberPool pool = pool(taken(1, 1), 50);
        pool.quarantine().restoreTime(1_000);
        pool.restore(taken(1, 20), new long[] {7}, 1, 100);
        return pool;
    }

    private static NumberPool pool(CellTree reserved, long quarantineMillis) {
        return new NumberPool(7, List.of(new Segment(1, 100)), reserved, Policy.NEXT_FIT, quarantineMillis);
    }

    private static CellTree taken(long first, long last) {
        var taken = new CellTree(7);
        taken.take(first, last);
        return taken;
    }

    @Test
    void restoredNumbersAreAllocatedAndCounted() {
        NumberPool pool = read();
        assertThat(pool.allocatedCount()).isEqualTo(19);
        assertThat(pool.segments().getFirst().used()).isEqualTo(19);
        assertThat(pool.segments().getFirst().cursor()).isEqualTo(7);
        assertThat(pool.segments().getFirst().size()).isEqualTo(99);
    }

    @Test
    void rejectsTakenNumbersOutsideThePool() {
        NumberPool pool = new NumberPool(7, List.of(new Segment(5, 100)), new CellTree(7), Policy.NEXT_FIT, 50);
        long[] cursors = {5};
        assertThatThrownBy(() -> pool.restore(taken(4, 9), cursors, 5, 100)).hasMessageContaining("outside the pool");
        assertThatThrownBy(() -> pool.restore(taken(9, 101), cursors, 5, 100)).hasMessageContaining("outside the pool");
        pool.restore(taken(5, 100), cursors, 5, 100);
        assertThat(pool.allocatedCount()).isEqualTo(96);
    }

    @Test
    void rejectsAFreeReservedNumber() {
        CellTree reserved = taken(1, 1);
        reserved.take(9, 12);
        NumberPool pool = pool(reserved, 50);
        var onlyFirst = taken(1, 11);
        assertThatThrownBy(() -> pool.restore(onlyFirst, new long[] {1}, 1, 100))
                .hasMessageContaining("a reserved number is free");
    }

    @Test
    void quarantineEntriesMustBeAllocatedAndOrdered() {
        NumberPool pool = read();
        assertThatThrownBy(() -> pool.restore(new Entry(3, 2, 1_010, NOBODY))).hasMessageContaining("invalid range");
        assertThatThrownBy(() -> pool.restore(new Entry(2, 3, 1_010, A))).hasMessageContaining("invalid range");
        assertThatThrownBy(() -> pool.restore(new Entry(21, 21, 1_010, A))).hasMessageContaining("not allocated");
        assertThatThrownBy(() -> pool.restore(new Entry(1, 2, 1_010, NOBODY))).hasMessageContaining("not allocated");
        assertThatThrownBy(() -> pool.restore(new Entry(2, 2, 1_000, A))).hasMessageContaining("out of order");
        pool.restore(new Entry(2, 2, 1_010, A));
        assertThatThrownBy(() -> pool.restore(new Entry(2, 2, 1_010, NOBODY))).hasMessageContaining("not allocated");
        assertThatThrownBy(() -> pool.restore(new Entry(3, 3, 1_009, NOBODY))).hasMessageContaining("out of order");
        assertThatThrownBy(() -> pool.restore(new Entry(3, 3, 1_010, A))).hasMessageContaining("out of order");
        pool.restore(new Entry(3, 4, 1_010, NOBODY));
        pool.restore(new Entry(5, 5, 1_010, NOBODY)); // released separately, so not merged
        pool.restore(new Entry(7, 7, 1_010, NOBODY));
    }

    @Test
    void rejectsEntriesWhenQuarantineIsDisabled() {
        var pool = pool(new CellTree(7), 0);
        pool.restore(taken(1, 20), new long[] {1}, 1, 100);
        assertThatThrownBy(() -> pool.restore(new Entry(2, 2, 1_010, A))).hasMessageContaining("out of order");
    }

    @Test
    void requesterMustHoldExactlyOneNumberExclusively() {
        NumberPool pool = read();
        pool.restore(new Entry(2, 2, 1_010, NOBODY));
        assertThatThrownBy(() -> pool.restore(2, A)).hasMessageContaining("not allocated");
        assertThatThrownBy(() -> pool.restore(1, A)).hasMessageContaining("not allocated");
        assertThatThrownBy(() -> pool.restore(21, A)).hasMessageContaining("not allocated");
        assertThatThrownBy(() -> pool.restore(3, NOBODY)).hasMessageContaining("holds more than one");
        pool.restore(3, A);
        assertThatThrownBy(() -> pool.restore(3, new Requester("b"))).hasMessageContaining("not allocated");
        assertThatThrownBy(() -> pool.restore(4, A)).hasMessageContaining("holds more than one");
        assertThat(pool.isAllocatedAnonymously(4, 20)).isTrue();
        assertThat(pool.isAllocatedAnonymously(3, 20)).isFalse();
        assertThat(pool.isAllocatedAnonymously(4, 21)).isFalse();
    }

    /** The merging of quarantine entries must not depend on entries that were reclaimed in between. */
    @Test
    void adjacentEntriesMergeAfterAnInterveningOneIsReclaimed() {
        var pool = pool(new CellTree(7), 50);
        pool.request(NOBODY, 0);
        pool.request(NOBODY, 0);
        pool.request(A, 0);
        pool.release(1, NOBODY, 10);
        pool.release(3, A, 10);
        assertThat(pool.claim(3, A, 10)).isEqualTo(new NumberPool.Outcome(NumberPool.Kind.GRANTED, 3));
        pool.release(2, NOBODY, 10);
        assertThat(pool.quarantine().entries()).hasSize(1);
        assertThat(pool.quarantine().entries().getFirst().last).isEqualTo(2);
    }
}
