package io.dunlin.node.nat.traversal;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;

class FrameFuzzTest {
    @FuzzTest
    void anyPlaintextIsAFrameOrNone(byte[] input) {
        Frame.decode(input)
                .ifPresent(frame -> assertThat(Frame.decode(frame.encode(0))).contains(frame));
    }
}
