package io.dunlin.overlay.seeds;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.hooks.ClusterScope;
import io.dunlin.gossip.sockets.HostLookup;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.internal.Message;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.Reachability;
import io.dunlin.overlay.seeds.MemberQuery.Answer;
import io.dunlin.overlay.seeds.SeedRules.Action;
import io.dunlin.overlay.seeds.SeedRules.Decision;
import io.dunlin.overlay.seeds.SeedRules.Reply;
import io.dunlin.overlay.seeds.SeedRules.Target;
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
 * Finds the cluster before the node starts. All addresses of all seeds are asked at once, and again until
 * {@link SeedRules} ends the search. The route to the seed that responds gives the underlay address.
 */
public final class SeedSearch {
    /** The number of a name's addresses that one attempt asks. Those of this host are asked in addition. */
    private static final int MAX_ADDRESSES = 16;

    private final GossipConfig config;
    private final Optional<InetAddress> given;
    private final MemberQuery query;
    private final SeedProbe probe;
    private final SeedRules rules;
    private final ClusterScope scope;
    private final Progress progress;

    private Action lastAction = Action.RETRY;
    private RefusingSeeds refusing = RefusingSeeds.NONE;

    /** The address at which a seed has responded, if no member advertises it. */
    private @Nullable InetAddress unadvertisedSeed;

    /**
     * Where the node starts.
     *
     * @param address the underlay address
     * @param member the seed that has responded, or empty if this is the first node
     * @param isSeed whether the node is one of its own seeds
     */
    public record Found(InetAddress address, Optional<HostPort> member, boolean isSeed) {}

    /** What the threads of an attempt report. */
    private sealed interface Event {}

    private record Resolved(List<Target> targets) implements Event {}

    private record Replied(Reply reply) implements Event {}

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
        this.rules = new SeedRules(
                settings.wording(),
                config.keyRing() != null,
                settings.isGuest(),
                settings.network().name().isPresent());
        this.scope = new ClusterScope(settings.clusterName().orElse(""), ClusterScope.Trust.SOLE_SEED);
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
            return new Found(given.isPresent() ? given.get() : Underlay.automatic(), Optional.empty(), true);
        }
        progress.blockedBy("cannot reach the cluster: no response from " + config.seeds());
        Optional<Found> found = attempt();
        while (found.isEmpty()) {
            progress.awaitRetry();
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
                    .anyMatch(target -> observed.getAddress().equals(target.address()) && !target.isAdvertised())) {
                throw new JoinRefusedException("this JVM is seen at the address of the seed " + seed
                        + ", but other members cannot dial it: behind mapped ports, set advertise to the host's"
                        + " address on every JVM, here to "
                        + observed.getAddress().getHostAddress());
            }
        }
    }

    /**
     * Returns the seeds for gossip. It finds the member that has responded in the same way, except where a loopback seed
     * stands for another address of this host. Any other address must not outlive its place in a seed's name.
     */
    public List<HostPort> seedsAfter(Found found) throws SocketException {
        var seeds = new ArrayList<>(config.seeds());
        HostPort member = found.member().orElse(null);
        if (member != null
                && !seeds.contains(member)
                && given.isEmpty()
                && Underlay.isLocal(member.address().getAddress())) {
            seeds.addFirst(member);
        }
        return seeds;
    }

    private Optional<Found> attempt() throws IOException, InterruptedException {
        var events = new LinkedBlockingQueue<Event>();
        List<HostPort> seeds = config.seeds().stream().distinct().toList();
        seeds.forEach(seed -> inBackground(() -> events.add(new Resolved(resolve(seed)))));
        var targets = new ArrayList<Target>();
        var replies = new HashMap<Target, Reply>();
        int unresolved = seeds.size();
        Optional<InetAddress> own = Optional.empty();
        while (true) {
            Answer latest = null;
            switch (events.take()) {
                case Resolved(List<Target> resolved) -> {
                    unresolved--;
                    targets.addAll(resolved);
                    targets.sort(Comparator.comparingInt(target -> seeds.indexOf(target.seed())));
                    resolved.forEach(target ->
                            inBackground(() -> ask(target, reply -> events.add(new Replied(reply)))));
                    own = rules.isGuest() ? own : ownAddressAmong(targets);
                }
                case Replied(Reply reply) -> {
                    latest = reply.answer() instanceof Answer.Members members
                            ? examine(members)
                            : refusing.answerOf(reply);
                    replies.put(reply.target(), new Reply(reply.target(), latest, reply.isFinal()));
                }
            }
            Decision decision = rules.decide(
                    targets.stream().map(replies::get).filter(Objects::nonNull).toList(),
                    unresolved == 0 && replies.size() == targets.size(),
                    own.isPresent(),
                    lastAction);
            if (decision.action() != Action.WAIT) {
                refusing =
                        decision.action() == Action.FAIL ? RefusingSeeds.among(replies.values()) : RefusingSeeds.NONE;
                return conclude(decision, latest, own);
            }
            if (!decision.obstacle().isEmpty()) {
                progress.blockedBySlowPeer(decision.obstacle());
            }
        }
    }

    private static void inBackground(Runnable task) {
        Thread.ofPlatform().daemon().name("dunlin-seed-query").start(task);
    }

    private Optional<Found> conclude(Decision decision, @Nullable Answer latest, Optional<InetAddress> own)
            throws JoinRefusedException {
        lastAction = decision.action();
        switch (lastAction) {
            case JOIN -> {
                return Optional.of(join(Objects.requireNonNull(latest), own.isPresent()));
            }
            case FOUND -> {
                return Optional.of(new Found(own.orElseThrow(), Optional.empty(), true));
            }
            case FAIL -> progress.refusedBy(new JoinRefusedException(decision.obstacle()));
            case WAIT, RETRY_PATIENTLY -> progress.blockedBySlowPeer(decision.obstacle());
            case RETRY, CONFIRM_REFUSAL -> progress.blockedBy(decision.obstacle());
        }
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
        boolean isUnidentified = direct instanceof Answer.Unintelligible
                || direct instanceof Answer.Closed
                || direct instanceof Answer.Unresponsive;
        if (!isProxied && !isUnidentified) {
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
                var target = new Target(seed, address, isAdvertised(seed, address));
                if (targets.size() < MAX_ADDRESSES || target.isAdvertised() || Underlay.isLocal(address)) {
                    targets.add(target);
                }
            }
            return List.copyOf(targets);
        } catch (IOException | RuntimeException _) {
            return List.of(new Target(seed, null, false)); // It is reported as unknown, unless the proxy reaches it.
        }
    }

    private boolean isAdvertised(HostPort seed, InetAddress address) {
        HostPort advertise = config.advertise();
        return advertise != null
                && address.equals(advertise.address().getAddress())
                && seed.port() == (advertise.port() == 0 ? config.listen() : advertise).port();
    }

    /** Returns the answer itself, unless its member list rules out a join. */
    private Answer examine(Answer.Members members) {
        Optional<String> conflict = scope.conflict(List.of(), members.all());
        if (conflict.isPresent()) {
            return new Answer.OtherCluster(conflict.get());
        }
        for (Message.NodeState member : members.all()) {
            if (member.name().equals(config.name())
                    && member.state() != Message.State.LEFT
                    && member.state() != Message.State.DEAD
                    && query.isRunning(member)) {
                return new Answer.NameInUse(
                        "the name \"" + config.name() + "\" is in use by the node at " + HostPort.text(member.address())
                                + ": stop that node, or choose another name (replicas can share a name through the option service)");
            }
        }
        return members;
    }

    private Found join(Answer answer, boolean isSeed) {
        if (answer instanceof Answer.Linked(HostPort seed, InetAddress source)) {
            return new Found(source, Optional.of(seed), isSeed);
        }
        var members = (Answer.Members) answer;
        if (members.all().stream().noneMatch(member -> member.address().equals(members.seed()))) {
            unadvertisedSeed = members.seed().getAddress();
        }
        return new Found(members.source(), Optional.of(HostPort.parse(HostPort.text(members.seed()), 0)), isSeed);
    }

    /** Returns the underlay address if one of the seeds is the address and port that this node will listen on or advertise. */
    private Optional<InetAddress> ownAddressAmong(List<Target> seeds) throws SocketException {
        for (Target each : seeds) {
            if (each.isAdvertised()) {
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
