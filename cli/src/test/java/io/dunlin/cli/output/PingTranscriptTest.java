package io.dunlin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.PathReply;
import io.dunlin.daemon.api.reply.PingReply;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PingTranscriptTest {
    private final PingTranscript transcript = new PingTranscript();
    private final List<String> lines = new ArrayList<>();

    private void add(boolean isAnswered, PathReply path) {
        lines.addAll(transcript.add(
                new PingReply("endpoint db.backend", List.of(new PingReply.Probe("laptop", isAnswered, path)))));
    }

    @Test
    void aChangeOfPathIsReportedButAChangeOfRoundTripTimeIsNot() {
        add(false, PathReply.NONE);
        assertThat(transcript.silent()).containsExactly("laptop");
        add(true, new PathReply("relayed", "host1", "192.0.2.1:4789", 120.4));
        add(true, new PathReply("relayed", "host1", "192.0.2.1:4789", 28.1));
        add(false, new PathReply("relayed", "host1", "192.0.2.1:4789", null));
        assertThat(transcript.silent()).isEmpty();
        assertThat(transcript.notDirect()).containsExactly("laptop");
        add(true, new PathReply("punched", null, "203.0.113.7:61000", 1.5));
        assertThat(transcript.notDirect()).isEmpty();

        lines.addAll(transcript.summary());
        assertThat(lines).containsExactlyElementsOf("""
                endpoint db.backend is on laptop
                no reply from laptop: there is no path
                reply from laptop in 120ms: relayed by host1 (192.0.2.1:4789)
                reply from laptop in 28.1ms: relayed by host1 (192.0.2.1:4789)
                no reply from laptop: timed out, path relayed by host1 (192.0.2.1:4789)
                path to laptop changed from relayed by host1 (192.0.2.1:4789) to punched (203.0.113.7:61000)
                reply from laptop in 1.50ms: punched (203.0.113.7:61000)
                laptop: 3 of 5 answered, min 1.50ms, average 50.0ms, max 120ms
                """.lines().toList());
    }
}
