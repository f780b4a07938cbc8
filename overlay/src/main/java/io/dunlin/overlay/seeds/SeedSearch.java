package io.dunlin.overlay.seeds;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Message;
import io.dunlin.node.LinkOptions;
import io.dunlin.overlay.seeds.MemberQuery.Answer;
import io.dunlin.overlay.settings.JoinRefusedException;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Finds the cluster before the node starts. All seeds are asked at once, and again until one of these holds:
 *
 * <ul>
 *   <li>A seed responds, and no running member has this node's name. The route to that seed gives the underlay address.
 *   <li>No seed responds, and this JVM is one of the seeds itself. It becomes the first node, unless it is a guest. If
 *       several do so at the same moment, the later one still reaches the earlier, because each listens before it calls
 *       its seeds.
 *   <li>No seed admits the node, and one refuses it in two attempts in a row. One refusal proves nothing, because the seed
 *       may have started between the questions of an attempt.
 * </ul>
 */
public final class SeedSearch {
    private final GossipConfig config;
    private final Optional<InetAddress> given;
    private final MemberQuery query;
    private final SeedProbe probe;
    private final JoinSettings settings;
    private final Progress progress;

    /** Why the last attempt has failed. */
    private String obstacle = "";

    /**
     * Where the node starts.
     *
     * @param address the underlay address
     * @param member the seed that has responded, or empty if this is the first node
     */
    public record Found(InetAddress address, Optional<HostPort> member) {}

    /** The answer of a seed, and the address that its name resolved to. */
    private record Reply(HostPort seed, @Nullable InetAddress address, Answer answer) {}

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

    private Optional<Found> attempt() throws IOException, InterruptedException {
        var replies = new LinkedBlockingQueue<Reply>();
        for (HostPort seed : config.seeds()) {
            Thread.ofPlatform().daemon().name("dunlin-seed-query").start(() -> replies.add(probeIfNeeded(ask(seed))));
        }
        var failures = new ArrayList<Reply>();
        while (failures.size() < config.seeds().size()) {
            Reply reply = replies.take();
            if (reply.answer() instanceof Answer.Members members) {
                return join(members);
            }
            if (reply.answer() instanceof Answer.Linked(HostPort seed, InetAddress source)) {
                return Optional.of(new Found(source, Optional.of(seed)));
            }
            failures.add(reply);
        }
        failures.sort((one, other) ->
                config.seeds().indexOf(one.seed()) - config.seeds().indexOf(other.seed()));
        var reasons = new ArrayList<String>();
        String silence = null;
        for (Reply failure : failures) {
            if (failure.answer() instanceof Answer.Unreachable(String reason)) {
                reasons.add(failure.seed() + " (" + reason + ")");
                continue;
            }
            String refusal = failure.answer() instanceof Answer.Swarm
                    ? settings.wording().swarmFound(failure.seed())
                    : settings.wording().keyRefused(failure.seed(), config.keyRing() != null);
            if (!(failure.answer() instanceof Answer.Silent)) {
                return failIfRepeated(refusal);
            }
            silence = silence == null ? refusal : silence;
        }
        if (silence != null) {
            return awaitRemedy(silence);
        }
        obstacle = settings.wording().unreachable(String.join(", ", reasons));
        return settings.isGuest()
                ? Optional.empty()
                : ownAddressAmong(failures).map(address -> new Found(address, Optional.empty()));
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

    private Reply ask(HostPort seed) {
        try {
            Reply reply = null;
            for (InetAddress address : addressesOf(seed)) {
                Answer answer = query.members(new InetSocketAddress(address, seed.port()));
                if (!(answer instanceof Answer.Unreachable)) {
                    return new Reply(seed, address, answer);
                }
                reply = reply == null ? new Reply(seed, address, answer) : reply;
            }
            return reply == null ? new Reply(seed, null, new Answer.Unreachable("no address")) : reply;
        } catch (UnknownHostException _) {
            return new Reply(seed, null, new Answer.Unreachable("unknown host"));
        } catch (IOException | RuntimeException e) {
            return new Reply(seed, null, new Answer.Unreachable(e.toString()));
        }
    }

    /** A seed that does not answer a gossip call may be a TLS port, behind the proxy, or a member of a swarm. */
    private Reply probeIfNeeded(Reply reply) {
        HostPort seed = reply.seed();
        try {
            boolean isProxied = reply.answer() instanceof Answer.Unreachable
                    && probe.hasProxyFor(seed)
                    && (reply.address() == null || !Underlay.isLocal(reply.address()));
            if (!isProxied && !(reply.answer() instanceof Answer.Silent)) {
                return reply;
            }
            Answer answer = switch (probe.identify(seed)) {
                case SWARM_MEMBER -> new Answer.Swarm();
                case MEMBER ->
                    probe.acceptsKey(seed, config) ? new Answer.Linked(seed, sourceFor(seed)) : new Answer.Refused();
                case NOTHING, OTHER -> reply.answer();
            };
            return new Reply(seed, reply.address(), answer);
        } catch (IOException | InterruptedException | RuntimeException e) {
            return new Reply(seed, reply.address(), new Answer.Unreachable(e.toString()));
        }
    }

    private InetAddress sourceFor(HostPort seed) throws SocketException {
        Optional<InetAddress> source = given.or(() -> probe.sourceAddress(seed).map(IpAddress::toInetAddress));
        return source.isPresent() ? source.get() : Underlay.automatic();
    }

    /** A seed that resolves to loopback means this host, where a node listens on the automatic address by default. */
    private List<InetAddress> addressesOf(HostPort seed) throws IOException {
        var addresses = new ArrayList<>(List.of(InetAddress.getAllByName(seed.host())));
        if (given.isEmpty() && addresses.getFirst().isLoopbackAddress()) {
            addresses.add(Underlay.automatic());
        }
        return addresses;
    }

    private Optional<Found> join(Answer.Members members) throws JoinRefusedException {
        for (Message.NodeState member : members.all()) {
            if (member.name().equals(config.name())
                    && member.state() != Message.State.LEFT
                    && query.isRunning(member)) {
                return awaitRemedy(
                        "the name \"" + config.name() + "\" is in use by the node at " + HostPort.text(member.address())
                                + ": stop that node, or choose another name (replicas can share a name through the option service)");
            }
        }
        return Optional.of(new Found(members.source(), Optional.of(HostPort.parse(HostPort.text(members.seed()), 0))));
    }

    /** Returns the underlay address if one of the seeds is the address and port that this node is about to listen on. */
    private Optional<InetAddress> ownAddressAmong(List<Reply> seeds) throws SocketException {
        for (Reply each : seeds) {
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

    private static InetAddress reachableFrom(List<Reply> seeds) throws SocketException {
        for (Reply each : seeds) {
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
