package io.dunlin.cluster.raft;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.Request;
import io.microraft.RaftEndpoint;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Checks that data from another manager or from disk either survives a round trip or is rejected as malformed. */
class ForeignBytesFuzzTest {
    private static final RaftEndpoint SENDER = new Peer("m1", 1);

    /** Returns a message with log entries, which exercises every nested encoding. */
    private static byte[] message() {
        var request = new Request("m1", 3, 2, 7, new Command.CreateNetwork(NetworkEntry.of("a", "backend")));
        var entry = Entries.MODELS
                .createLogEntryBuilder()
                .setIndex(5)
                .setTerm(2)
                .setOperation(Payload.of(request.toBytes()))
                .build();
        return Messages.encode(
                SENDER,
                Entries.MODELS
                        .createAppendEntriesRequestBuilder()
                        .setGroupId("s1")
                        .setSender(SENDER)
                        .setTerm(2)
                        .setPreviousLogTerm(1)
                        .setPreviousLogIndex(4)
                        .setCommitIndex(4)
                        .setLogEntries(List.of(entry))
                        .setQuerySequenceNumber(0)
                        .setFlowControlSequenceNumber(1)
                        .build());
    }

    private static byte[] again(byte[] message) {
        Messages.Received received = Messages.decode(message);
        return Messages.encode(received.to(), received.message());
    }

    /** Returns whether the bytes were parsed successfully. */
    private static boolean isRead(byte[] bytes, Consumer<byte[]> read) {
        try {
            read.accept(bytes);
            return true;
        } catch (MalformedBytesException e) {
            return false;
        }
    }

    @Test
    void aTruncatedMessageIsRejected() {
        byte[] message = message();
        assertThat(again(message)).isEqualTo(message);
        for (int length = 0; length < message.length; length++) {
            assertThat(isRead(Arrays.copyOf(message, length), Messages::decode)).isFalse();
        }
        assertThat(isRead(Arrays.copyOf(message, message.length + 1), Messages::decode))
                .isFalse();
    }

    @FuzzTest(maxDuration = "1m")
    void anyBytesAreAMessageOrNone(byte[] bytes) {
        isRead(bytes, each -> assertThat(again(each)).isEqualTo(each));
    }

    @FuzzTest(maxDuration = "1m")
    void anyBytesAreAStateOrNone(byte[] bytes) {
        isRead(bytes, ClusterState::read);
    }
}
