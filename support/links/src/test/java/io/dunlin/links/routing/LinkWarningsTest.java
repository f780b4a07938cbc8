package io.dunlin.links.routing;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.links.LinkCounter;
import java.util.ArrayList;
import java.util.EnumMap;
import org.junit.jupiter.api.Test;

class LinkWarningsTest {
    @Test
    void aRisingCounterIsReportedAtOnceAndThenOnceAMinute() {
        var counters = new EnumMap<LinkCounter, Long>(LinkCounter.class);
        var log = new ArrayList<String>();
        var warnings = new LinkWarnings(() -> counters, log::add);
        counters.put(LinkCounter.NOT_ACCEPTED, 0L);

        for (long second = 1; second <= 300; second++) {
            counters.put(LinkCounter.OPENED, second);
            counters.put(LinkCounter.REFUSED_WRONG_KEY, Math.min(second, 100));
            warnings.tick(SECONDS.toNanos(second));
        }

        String text = "refused a link from a node with another gossip key or label";
        assertThat(log).containsExactly(text + " (1 so far)", text + " (61 so far)", text + " (100 so far)");
    }
}
