package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.PublishedPort.Protocol;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Checks that stored Raft logs stay readable: enum constants and commands must keep their numbers. */
class RequestBytesTest {
    @Test
    void constantsKeepTheirNumbers() {
        assertThat(Stream.of(
                                Role.values(),
                                Availability.values(),
                                Protocol.values(),
                                Outcome.Reason.values(),
                                TaskPhase.values())
                        .map(List::of))
                .asString()
                .isEqualTo("[[WORKER, MANAGER], [ACTIVE, PAUSE, DRAIN], [TCP, UDP, SCTP],"
                        + " [NOT_FOUND, EXISTS, IN_USE, INVALID, EXHAUSTED, NOT_ALLOWED, STALE, TOO_NEW],"
                        + " [ASSIGNED, STARTING, RUNNING, FAILED, COMPLETE, ENDING, ENDED]]");
    }

    @Test
    void aRequestMatchesTheGoldenBytes() {
        var request = new Request("m1", 3, 2, 0x100, new Command.SetRole("w1", Role.MANAGER));
        byte[] bytes = HexFormat.ofDelimiter(" ")
                .parseHex("00 00 00 02 6d 31 00 00 00 00 00 00 00 03 00 00 00 00 00 00 00 02 00 00 00 00 00 00 01 00"
                        + " 00 00 00 03 00 00 00 02 77 31 01");
        assertThat(request.toBytes()).isEqualTo(bytes);
        assertThat(Request.read(bytes)).isEqualTo(request);
        bytes[bytes.length - 1] = 2;
        assertThatThrownBy(() -> Request.read(bytes))
                .isInstanceOf(MalformedBytesException.class)
                .hasMessage("unknown Role ordinal 2");
    }
}
