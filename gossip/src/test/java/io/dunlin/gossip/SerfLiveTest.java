package io.dunlin.gossip;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.wire.Bytes;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * Tests mixed clusters of Dunlin members and Serf agents on loopback. Skipped if Serf is not installed (see
 * {@link SerfMember}).
 */
@Timeout(120)
@Tag("slow")
class SerfLiveTest {
    /** The maximum detection time by memberlist's formulas; see {@link GoMemberlistLiveTest}. */
    private static final Duration DETECTION = Duration.ofSeconds(2 * 5 + 18 + 1);

    private final Deque<AutoCloseable> members = new ArrayDeque<>();

    @AfterEach
    void end() throws Exception {
        while (!members.isEmpty()) {
            members.pop().close();
        }
    }

    private JavaMember ours(String name, UnaryOperator<GossipConfig> change) throws IOException {
        var member = JavaMember.start(name, change);
        members.push(member);
        return member;
    }

    private SerfMember serf(String name, String... flags) throws Exception {
        var member = SerfMember.start(name, flags);
        members.push(member);
        return member;
    }

    @Test
    void serfAgentsAreMembersOnEitherSide() throws Exception {
        var first = serf("serf-1");
        var ours = ours("ours", config -> config.join(first.address()).tables(TableLimits.DEFAULT));
        ours.await("joined serf-1");
        first.awaitLog("EventMemberJoin: ours");

        // a member that joins through ours, which already has peers
        var other = ours("other", config -> config.join(ours.address()).tables(TableLimits.DEFAULT));
        first.awaitLog("EventMemberJoin: other");
        var second = serf("serf-2", "-join=" + other.address());
        first.awaitLog("EventMemberJoin: serf-2");
        second.awaitLog("EventMemberJoin: serf-1");
        second.awaitLog("EventMemberJoin: ours");

        // Serf's local profile sends an event only twice (RetransmitMult 2 in memberlist's config.go), to random
        // members
        Predicate<String> deploy = event -> event.startsWith("message ") && event.contains("deploy");
        for (int i = 0; i < 100 && ours.events().all(deploy).isEmpty(); i++) {
            second.ask("event", "deploy", "v" + i);
        }
        ours.events().await("event of serf", DETECTION, deploy);
        other.gossip().tables().table("t").put("k", Bytes.utf8("v")).get(10, TimeUnit.SECONDS);
        ours.close();
        first.awaitLog("EventMemberFailed: ours");
        // Serf logs an error for every message that it does not recognize
        assertThat(first.log("[ERR] serf")).isEmpty();
        assertThat(second.log("[ERR] serf")).isEmpty();
    }
}
