package io.dunlin.cli.output;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.NetcheckReply;
import io.dunlin.daemon.api.reply.ReachabilityReply;
import io.dunlin.daemon.text.PathText;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class PathTextTest {
    private static List<String> report(
            String state, List<String> mapped, int links, NetcheckReply.Finding... findings) {
        var reachability = new ReachabilityReply(
                state,
                "",
                "192.0.2.7",
                List.of(new ReachabilityReply.Port("gossip", "tcp", 7946, state.equals("reachable"))),
                "unknown",
                mapped,
                state.equals("reachable") ? List.of() : List.of("host1"),
                IntStream.rangeClosed(1, links)
                        .mapToObj(i -> new ReachabilityReply.Link("host" + i, "192.0.2." + i + ":443", "tls"))
                        .toList(),
                List.of());
        return PathText.report(new NetcheckReply(
                "laptop",
                reachability,
                true,
                null,
                null,
                new NetcheckReply.Relay(true, 8, 62_500_000),
                List.of(findings)));
    }

    @Test
    void aNodeWithOneHomeNodeIsToldWhyTheTypeOfItsNatIsUnknown() {
        assertThat(report(
                        "outbound-only",
                        List.of("192.0.2.7:4789"),
                        1,
                        new NetcheckReply.Finding(false, "this", "that")))
                .containsExactlyElementsOf("""
                node laptop is outbound-only: it cannot be dialed, and is reached through its home nodes
                  gossip 7946/tcp:      cannot be dialed
                  observed address:     192.0.2.7
                  data path seen as:    192.0.2.7:4789
                  NAT:                  type unknown (the test needs two reachable members)
                  UDP:                  works
                  home nodes:           host1
                  link:                 host1, tls, 192.0.2.1:443
                  TLS port:             none
                  proxy:                none
                  relaying:             on, for up to 8 pairs and 500 Mbit/s
                note: this
                  remedy: that
                """.lines().toList());
    }

    @Test
    void aBusyHomeNodeListsOnlyItsFirstLinks() {
        assertThat(report("reachable", List.of(), 300))
                .hasSize(18)
                .contains("  and 290 more links (use --json to list all)")
                .noneMatch(line -> line.contains("NAT") || line.contains("home nodes"));
    }
}
