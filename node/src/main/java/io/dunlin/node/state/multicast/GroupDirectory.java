package io.dunlin.node.state.multicast;

import io.dunlin.gossip.Row;
import io.dunlin.node.ClusterStats;
import io.dunlin.node.background.RejectionLog;
import io.dunlin.node.state.peers.RowConsumer;
import io.dunlin.node.state.records.GroupRecord;
import io.dunlin.vxlan.internal.AddressMap;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The members of a node's multicast groups. A membership takes effect in these steps:
 * <ol>
 *   <li>An endpoint joins by a call, or the {@link GroupSnooper} passes on its report. Every endpoint is a member of
 *       {@link GroupAddress#ALL_HOSTS} for as long as it is attached.
 *   <li>The {@link GroupTable} is updated, so that the node delivers the group's packets to the endpoint.
 *   <li>If the endpoint is the group's first member on this node, the node announces the group through gossip.
 *   <li>The other nodes add this node's VTEP to the group in their tables.
 * </ol>
 *
 * <p>A statically configured VTEP cannot announce groups, so it receives all of them.
 *
 * <p>Thread-safe. The directory has a monitor of its own and never takes the node's lock, so a socket may join a group
 * while it holds the lock of its stack.
 */
public final class GroupDirectory implements RowConsumer {
    private final String self;
    private final RejectionLog rejections;
    private final Announcer announcer;
    private final GroupTable table = new GroupTable();

    /** The multicast networks, each with the static endpoints behind each VTEP. */
    private final Map<Vni, Map<IpAddress, Set<String>>> networks = new HashMap<>();

    private final Map<GroupRecord, Set<GroupMember>> local = new HashMap<>();
    private final Set<GroupMember> attached = new HashSet<>();
    private final Set<GroupMember> paused = new HashSet<>();
    private final Set<GroupRecord> changed = new HashSet<>();
    private final RemoteGroups remote = new RemoteGroups(changed::add);

    /** Writes this node's rows of the gossip table. Must not block. */
    @FunctionalInterface
    public interface Announcer {
        void announce(GroupRecord group, boolean hasMembers);
    }

    /**
     * Creates a directory without networks.
     *
     * @param self the node's name
     * @param rejections counts invalid rows; used only while a row is delivered, which happens under the node's lock
     */
    public GroupDirectory(String self, RejectionLog rejections, Announcer announcer) {
        this.self = self;
        this.rejections = rejections;
        this.announcer = announcer;
    }

    public GroupTable table() {
        return table;
    }

    /** Returns a directory without networks, which only collects rows for {@link #adopt}. */
    public GroupDirectory emptyCopy() {
        return new GroupDirectory(self, rejections.forReplay(), announcer);
    }

    /** Takes over the rows of a copy, and updates the table. */
    public synchronized void adopt(GroupDirectory copy, Function<String, @Nullable IpAddress> vtepOf) {
        copy.remote.resolve(vtepOf);
        remote.adopt(copy.remote);
        for (Vni vni : networks.keySet()) {
            table.forEachGroup(vni, changed::add);
            publishAll(vni);
        }
    }

    /** Enables multicast in a network. */
    public synchronized void open(Vni vni) {
        networks.put(vni, new HashMap<>());
        publishAll(vni);
    }

    /** Forgets a network whose endpoints have been detached. */
    public synchronized void close(Vni vni) {
        networks.remove(vni);
        publishAll(vni);
    }

    /** Adds or removes a static endpoint behind a VTEP. Idempotent. */
    public synchronized void setStatic(Vni vni, IpAddress vtep, String endpoint, boolean exists) {
        Map<IpAddress, Set<String>> vteps = networks.get(vni);
        if (vteps != null) {
            Set<String> behind = vteps.computeIfAbsent(vtep, _ -> new HashSet<>());
            var _ = exists ? behind.add(endpoint) : behind.remove(endpoint);
            if (behind.isEmpty()) {
                vteps.remove(vtep);
            }
            if (behind.size() == (exists ? 1 : 0)) {
                publishAll(vni);
            }
        }
    }

    /** Lets an endpoint send to groups and receive broadcast. */
    public synchronized void attach(GroupMember member) {
        attached.add(member);
        table.addSender(member);
        setMember(member, GroupAddress.ALL_HOSTS, true);
        publish();
    }

    /** Removes an endpoint from all groups. Batches that start after this call do not use its device. */
    public synchronized void detach(GroupMember member) {
        if (attached.remove(member)) {
            paused.remove(member);
            table.removeSender(member);
            member.memberships().groups().forEach(group -> setMember(member, group, false));
            member.memberships().clear();
            setMember(member, GroupAddress.ALL_HOSTS, false);
            publish();
        }
    }

    /** Stops or resumes all traffic of an attached endpoint. It keeps its memberships, and may change them meanwhile. */
    public synchronized void setPaused(GroupMember member, boolean isPaused) {
        if (isPaused ? paused.add(member) : paused.remove(member)) {
            if (isPaused) {
                table.removeSender(member);
            } else {
                table.addSender(member);
            }
            setMember(member, GroupAddress.ALL_HOSTS, !isPaused);
            reconcile(member, List.copyOf(member.memberships().groups()));
        }
    }

    /**
     * Counts a join of a multicast group.
     *
     * @throws IllegalStateException if the endpoint has been detached, or has too many groups
     */
    public synchronized void join(GroupMember member, IpAddress group) {
        if (!attached.contains(member)) {
            throw new IllegalStateException(member + " cannot join group " + group + ": it has been detached");
        }
        if (!member.memberships().join(group)) {
            throw new IllegalStateException(member + " cannot join group " + group + ": it already has the maximum of "
                    + GroupMember.MAX_GROUPS + " groups; leave one first");
        }
        reconcile(member, List.of(group));
    }

    /** Undoes one {@link #join}, if there was one. */
    public synchronized void leave(GroupMember member, IpAddress group) {
        member.memberships().leave(group);
        reconcile(member, List.of(group));
    }

    /** Returns the groups that an endpoint has joined or reported. */
    public synchronized Set<IpAddress> groupsOf(GroupMember member) {
        return member.memberships().groups();
    }

    public synchronized void report(GroupMember member, List<MembershipReport.Change> changes, long nowNanos) {
        if (attached.contains(member)) {
            changes.forEach(change -> member.memberships().report(change, nowNanos));
            reconcile(
                    member, changes.stream().map(MembershipReport.Change::group).toList());
        }
    }

    /** Queries an endpoint periodically even if none of its reports has arrived, which repairs the loss of the first. */
    public synchronized void startQuerying(GroupMember member, long nowNanos) {
        member.memberships().startQuerying(nowNanos);
    }

    /** Queries an endpoint at once, because it may have joined its groups before this node started. */
    public synchronized void queryAtStartup(GroupMember member, long nowNanos) {
        member.memberships().queryAtStartup(nowNanos);
    }

    /** Removes the memberships whose reports have expired, and returns the endpoints that are due for a query. */
    synchronized List<GroupMember> runTimers(long nowNanos) {
        attached.forEach(member -> reconcile(member, member.memberships().expire(nowNanos)));
        return attached.stream()
                .filter(member -> member.memberships().takeQuery(nowNanos))
                .toList();
    }

    /** Returns the endpoints that report more groups than they may have. */
    public synchronized List<GroupMember> overflowing() {
        return attached.stream()
                .filter(member -> member.memberships().hasOverflowed())
                .toList();
    }

    private void reconcile(GroupMember member, List<IpAddress> groups) {
        for (IpAddress group : groups) {
            if (GroupAddress.isTracked(group)) {
                setMember(member, group, member.memberships().contains(group) && !paused.contains(member));
            }
        }
        publish();
    }

    private void setMember(GroupMember member, IpAddress address, boolean isMember) {
        var group = new GroupRecord(member.vni(), address);
        Set<GroupMember> members = local.computeIfAbsent(group, _ -> new LinkedHashSet<>());
        if (isMember ? members.add(member) : members.remove(member)) {
            changed.add(group);
            if (members.size() == (isMember ? 1 : 0)) {
                announcer.announce(group, isMember);
            }
        }
        if (members.isEmpty()) {
            local.remove(group);
        }
    }

    // The rows of other nodes. They take effect with the next call of publish.

    @Override
    public String self() {
        return self;
    }

    @Override
    public synchronized void put(Row row) {
        GroupRecord group = rejections.decode(row, "group", GroupRecord::decode);
        if (group != null && isValid(row, group)) {
            remote.add(row.owner(), group);
        } else {
            remote.remove(row.owner(), row.key());
        }
    }

    private boolean isValid(Row row, GroupRecord group) {
        IpAddress address = group.group();
        boolean isValid = row.key().equals(group.key())
                && (GroupAddress.isTracked(address) || address.equals(GroupAddress.ALL_HOSTS));
        if (!isValid) {
            rejections.reject(
                    ClusterStats.Refusal.KEY,
                    row.owner(),
                    "the group row \"" + row.key() + "\" contains " + group.key()
                            + ": expected a multicast group that matches the key");
        }
        return isValid;
    }

    @Override
    public synchronized void remove(Row row, boolean hasFailed) {
        if (hasFailed) {
            remote.retain(row.owner(), row.key());
        } else {
            remote.remove(row.owner(), row.key());
        }
    }

    @Override
    public synchronized void discardRetained(String table, String owner) {
        remote.discardRetained(owner);
    }

    /**
     * Updates the table after a batch of gossip updates.
     *
     * @param vtepOf returns the VTEP of a node, or null if it has none
     */
    public synchronized void publish(Function<String, @Nullable IpAddress> vtepOf) {
        remote.resolve(vtepOf);
        publish();
    }

    private void publishAll(Vni vni) {
        changed.add(new GroupRecord(vni, GroupTable.OTHER_GROUPS));
        changed.addAll(remote.groupsOf(vni));
        local.keySet().stream().filter(group -> group.vni().equals(vni)).forEach(changed::add);
        publish();
    }

    private void publish() {
        if (!changed.isEmpty()) {
            table.update(edit -> changed.forEach(group -> write(edit, group)));
            changed.clear();
        }
    }

    private void write(AddressMap.Edit<Receivers> edit, GroupRecord group) {
        Map<IpAddress, Set<String>> staticVteps = networks.get(group.vni());
        Set<GroupMember> members = local.getOrDefault(group, Set.of());
        Set<IpAddress> vteps = remote.vteps(group);
        IpAddress address = group.group();
        if (staticVteps == null || members.isEmpty() && vteps.isEmpty() && !address.equals(GroupTable.OTHER_GROUPS)) {
            edit.remove(group.vni().value(), address.high(), address.low());
        } else {
            vteps.addAll(staticVteps.keySet());
            edit.put(group.vni().value(), address.high(), address.low(), new Receivers(members, vteps));
        }
    }
}
