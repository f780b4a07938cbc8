/**
 * Replays seeded scenarios, and compares each step with a recording of an earlier build. This pins the bytes that
 * managers store and compare, on which the managers of different versions must agree.
 *
 * <p>The recordings in {@code testing/compatibility/recorded} hold one digest for each step. Every run writes its full
 * transcripts to {@code target/transcripts}, so to understand a failure, run the test on the last good commit too, and
 * compare the two folders. After an intended change, or a change to a scenario, record again:
 *
 * <pre>
 * mvn -pl testing/compatibility -am verify -Dtest=RecordedOperationsTest,RecordedStateMachineTest \
 *     -Dsurefire.failIfNoSpecifiedTests=false -Ddunlin.record=true
 * </pre>
 *
 * <p>The scenarios spell out every stored key, because a test that used the constants would follow a misspelling.
 */
@NullMarked
package io.dunlin.compatibility.recorded;

import org.jspecify.annotations.NullMarked;
