package io.dunlin.tcp;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class PausedPeerTest {
    private static final byte[] DATA = new byte[10];

    @Test
    void allConnectionsResumeWhenOneOfThemIsAnswered() {
        var wire = new Wire();
        List<Wire.Pair> pairs = Stream.generate(wire::connect).limit(5).toList();
        pairs.forEach(pair -> pair.client().write(DATA, 0, DATA.length));
        wire.pauseServer(TimeUnit.SECONDS.toNanos(30));
        wire.advanceTime(1);
        assertThat(pairs).allMatch(pair -> pair.server().available() == 0);

        pairs.getFirst().client().probePeer();
        wire.settle();

        assertThat(pairs).allMatch(pair -> pair.server().available() == DATA.length);
    }
}
