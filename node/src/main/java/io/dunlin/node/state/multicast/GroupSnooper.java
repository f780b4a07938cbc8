package io.dunlin.node.state.multicast;

import io.dunlin.common.pacing.FairPermits;
import io.dunlin.node.background.Agent;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.wire.Vni;
import java.time.Duration;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * The IGMP and MLD snooper and querier of a node (RFC 4541). It applies the reports that the workers intercept, and
 * queries each endpoint periodically, so that a lost report or leave is repaired. It has a thread of its own, because a
 * worker must not wait for the {@link GroupDirectory}. Thread-safe.
 */
public final class GroupSnooper {
    private static final Duration TIMER_INTERVAL = Duration.ofSeconds(1);

    private final GroupDirectory directory;
    private final BiConsumer<GroupMember, byte[]> sender;
    private final LongSupplier nanoClock;
    private final Agent<Report> agent;
    private final FairPermits<Vni> inbox = new FairPermits<>(Agent.INBOX_CAPACITY);

    private record Report(GroupMember member, List<MembershipReport.Change> changes) {}

    /**
     * Creates a snooper, whose thread starts with {@link #start}.
     *
     * @param sender delivers an IP packet to an endpoint, without blocking
     */
    public GroupSnooper(
            String node,
            GroupDirectory directory,
            BiConsumer<GroupMember, byte[]> sender,
            LongSupplier nanoClock,
            ErrorLog errors) {
        this.directory = directory;
        this.sender = sender;
        this.nanoClock = nanoClock;
        this.agent = new Agent<>(
                "multicast groups",
                errors.supervisor().timer("dunlin-multicast-snooper-" + node),
                this::apply,
                () -> {},
                errors);
    }

    public void start() {
        agent.repeat(TIMER_INTERVAL, this::runTimers);
    }

    /** Queues a report, unless its network has used up its share of the queue. Does not block. */
    public void submit(GroupMember member, List<MembershipReport.Change> changes) {
        var report = new Report(member, changes);
        if (inbox.tryAcquire(member.vni(), 1)) {
            agent.submit(report);
        }
    }

    private void apply(Report report) {
        inbox.release(report.member().vni(), 1);
        directory.report(report.member(), report.changes(), nanoClock.getAsLong());
    }

    void runTimers() {
        for (GroupMember member : directory.runTimers(nanoClock.getAsLong())) {
            if (member.address(true) != null) {
                sender.accept(member, MembershipQuery.igmp());
            }
            if (member.address(false) != null) {
                sender.accept(member, MembershipQuery.mld());
            }
        }
    }

    public void stop() {
        agent.stop();
    }
}
