package io.dunlin.overlay.seeds;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.links.HostLookup;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Message;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.Reachability;
import io.dunlin.overlay.seeds.MemberQuery.Answer;
import io.dunlin.overlay.settings.JoinRefusedException;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster before the node starts. All addresses of all seeds are asked at once, and again until one of these
 * holds:
 *
 * <ul>
 *   <li>A seed responds, and no running member has this node's name. The route to that seed gives the underlay address.
 *   <li>No seed responds, and this JVM is one of the seeds itself. It becomes the first node, unless it is a guest. It
 *       does not wait for a seed that is overdue, because gossip follows the seeds, and merges their clusters.
 *   <li>No seed admits the node, and one refuses it in two attempts in a row. One refusal proves nothing, because the seed
 *       may have started between the questions of an attempt.
 * </ul>
 */
public final class SeedSearch {
    /** The number of a name's addresses that one attempt asks. Those of this host are asked in addition. */
    private static final int MAX_ADDRESSES = 16;

    private final GossipConfig config;
    private final Optional<InetAddress> given;
    private final MemberQuery query;
    private final SeedProbe probe;
    private final JoinSettings settings;
    private final Progress progress;

    /** Why the last attempt has failed. */
    private String obstacle = "";
    /** The address at which a seed has responded, if no member advertises it. */
    private @Nullable InetAddress unadvertisedSeed;

    /**
     * Where the node starts.
     *
     * @param address the underlay address
     * @param member the seed that has responded, or empty if this is the first node
     */
    public record Found(InetAddress address, Optional<HostPort> member) {}

    /** What the threads of an attempt report. */
    private sealed interface Event {}

    private record Resolved(List<Target> targets) implements Event {}

    /** An answer. One that is not final says that the target is overdue, and is followed by another. */
    private record Reply(Target target, Answer answer, boolean isFinal) implements Event {}

    /**
     * One address of a seed.
     *
     * @param address null if the name does not resolve on this host
     */
    private record Target(HostPort seed, @Nullable InetAddress address) {}

    /**
     * Prepares a search.
     *
     * @param config the node's name, seeds, keys and gossip port
     * @param given the underlay address, if the user has chosen one
     */
    public SeedSearch(
            GossipConfig config,
            Optional<InetAddress> given,
            LinkOptions links,
            JoinSettings settings,
            Progress progress) {
        this.settings = settings;
        this.probe = new SeedProbe(links);
        this.config = config;
        this.given = given;
        this.query = new MemberQuery(config, given);
        this.progress = progress;
    }

    /**
     * Blocks until the node can start.
     *
     * @throws JoinRefusedException if the cluster does not admit the node
     */
    public Found run() throws IOException, InterruptedException {
        if (config.seeds().isEmpty()) {
            return new Found(given.isPresent() ? given.get() : Underlay.automatic(), Optional.empty());
        }
        progress.blockedBy("cannot reach the cluster: no response from " + config.seeds());
        Optional<Found> found = attempt();
        while (found.isEmpty()) {
            progress.retryAfter(obstacle);
            found = attempt();
        }
        progress.advance();
        return found.get();
    }

    /**
     * Refuses a seed that nobody can dial, because the seeds run behind mapped ports and advertise their inner addresses.
     * Such a cluster would work only until its first member exits, although it was given several seeds.
     *
     * @param reachability that of the node, after it has joined
     */
    public void checkAdvertised(Reachability reachability) throws JoinRefusedException {
        InetSocketAddress observed = reachability.observedAddress();
        if (unadvertisedSeed == null
                || observed == null
                || reachability.state() != Reachability.State.OUTBOUND_ONLY
                || observed.getAddress().equals(unadvertisedSeed)) {
            return;
        }
        for (HostPort seed : config.seeds()) {
            if (resolve(seed).stream()
                    .anyMatch(target -> observed.getAddress().equals(target.address()) && !isAdvertised(target))) {
                throw new JoinRefusedException("this JVM is seen at the address of the seed " + seed
                        + ", but other members cannot dial it: behind mapped ports, set advertise to the host's"
                        + " address on every JVM, here to "
                        + observed.getAddress().getHostAddress());
            }
        }
    }

    private Optional<Found> attempt() throws IOException, InterruptedException {
        var events = new LinkedBlockingQueue<Event>();
        List<HostPort> seeds = config.seeds().stream().distinct().toList();
        seeds.forEach(seed -> inBackground(() -> events.add(new Resolved(resolve(seed)))));
        var targets = new ArrayList<Target>();
        var replies = new HashMap<Target, Reply>();
        int unresolved = seeds.size();
        while (true) {
            switch (events.take()) {
                case Resolved resolved -> {
                    unresolved--;
                    targets.addAll(resolved.targets());
                    targets.sort(Comparator.comparingInt(target -> seeds.indexOf(target.seed())));
                    resolved.targets().forEach(target -> inBackground(() -> ask(target, events::add)));
                }
                case Reply reply -> {
                    if (reply.answer() instanceof Answer.Members members) {
                        return join(members);
                    }
                    if (reply.answer() instanceof Answer.Linked(HostPort seed, InetAddress source)) {
                        return Optional.of(new Found(source, Optional.of(seed)));
                    }
                    replies.put(reply.target(), reply);
                }
            }
            if (unresolved == 0 && replies.size() == targets.size()) {
                Optional<InetAddress> own = settings.isGuest() ? Optional.empty() : ownAddressAmong(targets);
                if (own.isPresent() || replies.values().stream().allMatch(Reply::isFinal)) {
                    return conclude(
                            targets.stream()
                                    .map(target -> Objects.requireNonNull(replies.get(target)))
                                    .toList(),
                            own);
                }
            }
        }
    }

    private static void inBackground(Runnable task) {
        Thread.ofPlatform().daemon().name("dunlin-seed-query").start(task);
    }

    /** Ends an attempt in which no seed has admitted the node, which may found a cluster at {@code own}. */
    private Optional<Found> conclude(List<Reply> failures, Optional<InetAddress> own) throws JoinRefusedException {
        var reasons = new LinkedHashSet<String>();
        String silence = null;
        for (Reply failure : failures) {
            HostPort seed = failure.target().seed();
            Answer answer = failure.answer();
            InetAddress address = failure.target().address();
            String where = address != null && seed.address().isUnresolved() ? address.getHostAddress() + ": " : "";
            String keyRefused = settings.wording().keyRefused(seed, config.keyRing() != null);
            if (answer instanceof Answer.Unreachable(String reason)) {
                reasons.add(seed + " (" + where + reason + ")");
            } else if (answer instanceof Answer.Unresponsive) {
                reasons.add(
                        seed + " (" + where + "connected, but no response: the member may be paused or overloaded)");
            } else if (!(answer instanceof Answer.Silent)) {
                return failIfRepeated(
                        answer instanceof Answer.Swarm ? settings.wording().swarmFound(seed) : keyRefused);
            } else if (silence == null && !isAdvertised(failure.target())) { // Docker's proxy holds a mapped port.
                silence = keyRefused;
            }
        }
        if (silence != null) {
            return awaitRemedy(silence);
        }
        obstacle = settings.wording().unreachable(String.join(", ", reasons));
        return own.map(address -> new Found(address, Optional.empty()));
    }

    private Optional<Found> failIfRepeated(String refusal) throws JoinRefusedException {
        if (refusal.equals(obstacle)) {
            throw new JoinRefusedException(refusal);
        }
        obstacle = refusal;
        return Optional.empty();
    }

    private Optional<Found> awaitRemedy(String reason) throws JoinRefusedException {
        if (settings.isGuest()) {
            return failIfRepeated(reason);
        }
        obstacle = reason;
        return Optional.empty();
    }

    private void ask(Target target, Consumer<Reply> replies) {
        Answer answer;
        try {
            Answer direct = target.address() == null
                    ? new Answer.Unreachable("unknown host")
                    : query.members(
                            new InetSocketAddress(
                                    target.address(), target.seed().port()),
                            () -> replies.accept(new Reply(target, new Answer.Unresponsive(), false)));
            answer = probeIfNeeded(target, direct);
        } catch (IOException | InterruptedException | RuntimeException e) {
            answer = new Answer.Unreachable(e.toString());
        }
        replies.accept(new Reply(target, answer, true));
    }

    /** A seed that does not answer a gossip call may be a TLS port, behind the proxy, or a member of a swarm. */
    private Answer probeIfNeeded(Target target, Answer direct) throws IOException, InterruptedException {
        HostPort seed = target.seed();
        InetAddress address = target.address();
        boolean isProxied = direct instanceof Answer.Unreachable
                && probe.hasProxyFor(seed)
                && (address == null || !Underlay.isLocal(address));
        if (!isProxied && !(direct instanceof Answer.Silent) && !(direct instanceof Answer.Unresponsive)) {
            return direct;
        }
        return switch (probe.identify(seed)) {
            case SWARM_MEMBER -> new Answer.Swarm();
            case MEMBER ->
                probe.acceptsKey(seed, config) ? new Answer.Linked(seed, sourceFor(seed)) : new Answer.Refused();
            case NOTHING, OTHER -> direct;
        };
    }

    private InetAddress sourceFor(HostPort seed) throws SocketException {
        Optional<InetAddress> source = given.or(() -> probe.sourceAddress(seed).map(IpAddress::toInetAddress));
        return source.isPresent() ? source.get() : Underlay.automatic();
    }

    /** A seed that resolves to loopback means this host, where a node listens on the automatic address by default. */
    private List<Target> resolve(HostPort seed) {
        try {
            var addresses = new ArrayList<>(HostLookup.addresses(seed.host(), System.nanoTime()));
            if (given.isEmpty() && addresses.getFirst().isLoopbackAddress()) {
                addresses.add(Underlay.automatic());
            }
            if (addresses.size() > MAX_ADDRESSES) {
                Collections.shuffle(addresses);
            }
            var targets = new LinkedHashSet<Target>();
            for (InetAddress address : addresses) {
                var target = new Target(seed, address);
                if (targets.size() < MAX_ADDRESSES || isAdvertised(target) || Underlay.isLocal(address)) {
                    targets.add(target);
                }
            }
            return List.copyOf(targets);
        } catch (IOException | RuntimeException _) {
            return List.of(new Target(seed, null)); // It is reported as unknown, unless the proxy reaches it.
        }
    }

    private boolean isAdvertised(Target target) {
        HostPort advertise = config.advertise();
        InetAddress address = target.address();
        return advertise != null
                && address != null
                && address.equals(advertise.address().getAddress())
                && target.seed().port() == (advertise.port() == 0 ? config.listen() : advertise).port();
    }

    private Optional<Found> join(Answer.Members members) throws JoinRefusedException {
        for (Message.NodeState member : members.all()) {
            if (member.name().equals(config.name())
                    && member.state() != Message.State.LEFT
                    && member.state() != Message.State.DEAD
                    && query.isRunning(member)) {
                return awaitRemedy(
                        "the name \"" + config.name() + "\" is in use by the node at " + HostPort.text(member.address())
                                + ": stop that node, or choose another name (replicas can share a name through the option service)");
            }
        }
        if (members.all().stream().noneMatch(member -> member.address().equals(members.seed()))) {
            unadvertisedSeed = members.seed().getAddress();
        }
        return Optional.of(new Found(members.source(), Optional.of(HostPort.parse(HostPort.text(members.seed()), 0))));
    }

    /** Returns the underlay address if one of the seeds is the address and port that this node will listen on or advertise. */
    private Optional<InetAddress> ownAddressAmong(List<Target> seeds) throws SocketException {
        for (Target each : seeds) {
            if (isAdvertised(each)) {
                return Optional.of(given.isPresent() ? given.get() : reachableFrom(seeds));
            }
            InetAddress address = each.address();
            if (address == null || each.seed().port() != config.listen().port()) {
                continue;
            }
            if (given.isPresent() ? given.get().equals(address) : Underlay.isLocal(address)) {
                return Optional.of(
                        given.isEmpty() && isAliasOfLoopback(each.seed(), address) ? reachableFrom(seeds) : address);
            }
        }
        return Optional.empty();
    }

    /** Debian maps a host's own name to 127.0.1.1, whereas the other hosts know that name by a real address. */
    private static boolean isAliasOfLoopback(HostPort seed, InetAddress address) {
        return address.isLoopbackAddress()
                && seed.address().isUnresolved()
                && !seed.host().equalsIgnoreCase("localhost");
    }

    private static InetAddress reachableFrom(List<Target> seeds) throws SocketException {
        for (Target each : seeds) {
            InetAddress address = each.address();
            Optional<InetAddress> source =
                    address == null || address.isLoopbackAddress() ? Optional.empty() : Underlay.sourceFor(address);
            if (source.isPresent()) {
                return source.get();
            }
        }
        return Underlay.automatic();
    }
}
