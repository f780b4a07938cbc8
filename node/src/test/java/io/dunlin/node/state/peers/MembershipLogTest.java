package io.dunlin.node.state.peers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class MembershipLogTest {
    @Test
    void namesAFewNodesAndCountsTheRest() {
        assertThat(MembershipLog.names(List.of("h2"))).isEqualTo("h2");
        List<String> many = IntStream.range(0, 1000).mapToObj(i -> "h" + i).toList();
        assertThat(MembershipLog.names(many)).isEqualTo("h0, h1, h2, h3, h4, h5, h6, h7 and 992 more");
    }

    @Test
    void deathAndReturnAreEventsOfTheFlightRecorder(@TempDir Path directory) throws IOException {
        Path file = directory.resolve("peers.jfr");
        try (var recording = new Recording()) {
            recording.start();
            var news = new MembershipLog("recorded");
            news.add(MembershipLog.Event.FAILED, "n2");
            news.add(MembershipLog.Event.RETURNED, "n2");
            recording.dump(file);
        }
        assertThat(RecordingFile.readAllEvents(file).stream()
                        .filter(event -> event.getEventType().getName().equals("io.dunlin.Peer"))
                        .filter(event -> event.getString("node").equals("recorded"))
                        .map(event -> event.getString("peer") + " " + event.getString("change")))
                .containsExactly("n2 failed", "n2 returned");
    }
}
