package io.dunlin.links.routing;

import io.dunlin.gossip.hooks.NodeIds;
import io.dunlin.gossip.hooks.ProtocolHooks;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.links.forwarding.Directory;
import io.dunlin.links.forwarding.ForwardingContext;
import io.dunlin.links.forwarding.PeerLink;
import io.dunlin.links.routing.DialBackCheck.Aborted;
import io.dunlin.links.routing.DialBackCheck.Checked;
import io.dunlin.links.routing.DialBackCheck.Referred;
import java.net.InetSocketAddress;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a member's first join until it knows whether it is outbound-only, so that the cluster never learns an
 * address that does not work.
 * <ol>
 *   <li>Each join dials a link to its seed. If no link comes about quickly, the extra seeds are dialed too.
 *   <li>A seed that listens but accepts no link, such as a memberlist agent, is joined in the ordinary way, and so
 *       is one that stays busy. If nothing listens, the join fails, and its next attempt starts here again.
 *   <li>The first link runs the {@link DialBackCheck}. An outbound-only seed names its home nodes, which are dialed.
 *   <li>If a port is blocked and all members support it, the member moves to its stand-in address, and the link's peer
 *       becomes its first home node.
 *   <li>The joins proceed, on the links that are already open.
 * </ol>
 * The decision is made once. A member that is pinned, has no key, or already has peers is ordinary without a check.
 */
final class Admission {
    private static final long EXTRA_SEEDS_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);
    private static final int MAX_EXTRA_SEEDS = 8;
    private static final int MAX_BUSY_RETRIES = 4;
    private static final long BUSY_RETRY_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    private final ForwardingContext context;
    private final Directory directory;
    private final RoutingOptions options;
    private final ProtocolHooks.Membership membership;
    private final Dials dials;
    private final ReachabilityChecks checks;
    private final HomeNodes homes;
    private final List<Join> waiting = new ArrayList<>();

    /** The links that can run the check, if the running one ends without a result. */
    private final Deque<Checker> checkers = new ArrayDeque<>();

    /** The number of pending dials to extra seeds and referrals, including a round of them that is not yet due. */
    private int otherDials;

    private boolean isChecking;
    private boolean isDecided;
    private boolean hasSeeds;

    /** Where the address of a link came from. */
    private enum Origin {
        SEED,
        EXTRA_SEED,
        REFERRAL
    }

    private record Checker(PeerLink link, Origin origin) {}

    private static final class Join {
        final InetSocketAddress seed;
        final Consumer<InetSocketAddress> proceed;
        final Consumer<String> fail;

        @Nullable
        PeerLink link;

        /** Why the seed itself did not run the check, or null if it still may. */
        @Nullable
        String error;

        int retries;

        Join(InetSocketAddress seed, Consumer<InetSocketAddress> proceed, Consumer<String> fail) {
            this.seed = seed;
            this.proceed = proceed;
            this.fail = fail;
        }
    }

    Admission(
            ForwardingContext context,
            RoutingOptions options,
            ProtocolHooks.Membership membership,
            Dials dials,
            ReachabilityChecks checks,
            HomeNodes homes) {
        this.context = context;
        this.directory = context.directory();
        this.options = options;
        this.membership = membership;
        this.dials = dials;
        this.checks = checks;
        this.homes = homes;
        this.isDecided = options.pinned() || !context.hasKey();
    }

    /**
     * Finds the addresses to join for a seed's name. A join that dials a link also needs the name itself, because a proxy
     * or a TLS gateway may accept nothing else.
     */
    void resolve(InetSocketAddress name, Consumer<List<InetSocketAddress>> done) {
        if (directory.isOutboundOnly()) {
            done.accept(List.of(name)); // It needs only one link, and the dial tries several addresses.
            return;
        }
        context.sockets().resolve(name, found -> {
            if (isDecided) {
                done.accept(found);
            } else if (found.size() <= 1) {
                done.accept(List.of(name));
            } else {
                done.accept(Stream.concat(found.stream(), Stream.of(name)).toList());
            }
        });
    }

    /** Implements {@link ProtocolHooks#beforeJoin}. */
    void admit(InetSocketAddress seed, Consumer<InetSocketAddress> proceed, Consumer<String> fail) {
        if (NodeIds.isStandIn(seed)) {
            proceed.accept(seed); // An outbound-only member that has failed may be back at its home nodes.
            return;
        }
        hasSeeds = true;
        membersChanged();
        var join = new Join(seed, proceed, fail);
        if (directory.isOutboundOnly()) {
            rejoin(join);
        } else if (isDecided) {
            proceed.accept(seed);
        } else {
            waiting.add(join);
            dialSeed(join);
            if (otherDials == 0 && !options.extraSeeds().get().isEmpty()) {
                otherDials++;
                context.clock().schedule(EXTRA_SEEDS_DELAY_NANOS, this::dialExtraSeeds);
            }
        }
    }

    /** Notices that the member has become part of a cluster without a check, and has it checked afterwards. */
    void membersChanged() {
        if (!isDecided && !isChecking && !directory.isAlone()) {
            isDecided = true;
            release(null);
        }
        if (isDecided && hasSeeds) {
            checks.checkIfDue();
        }
    }

    /** Joins as an outbound-only member, on a link that is open or a new one. */
    private void rejoin(Join join) {
        HostPort address = Directory.hostPort(join.seed);
        for (PeerLink link : context.links().all()) {
            if (link.dialedAt().contains(address)) {
                join.proceed.accept(NodeIds.linkPeer(link.id()));
                return;
            }
        }
        dials.dial(List.of(address), null, result -> {
            switch (result) {
                case Dials.Failed failed -> join.fail.accept(describe(join, failed));
                case Dials.Connected(PeerLink link) -> join.proceed.accept(NodeIds.linkPeer(link.id()));
            }
        });
    }

    /** Offers the link of a join as a home link, now that its peer is known to belong to this cluster. */
    void accepted(InetSocketAddress route) {
        PeerLink link = dialedLink(route);
        if (link != null && link.role() == PeerLink.Role.JOIN && directory.isOutboundOnly()) {
            homes.offer(link);
        }
    }

    /** Gives up a home node that belongs to another cluster. Any other link is closed when it is idle. */
    void refused(InetSocketAddress route) {
        PeerLink link = dialedLink(route);
        if (link != null && link.role() == PeerLink.Role.HOME) {
            context.links().close(link);
        }
    }

    private @Nullable PeerLink dialedLink(InetSocketAddress route) {
        return NodeIds.isLinkPeer(route)
                ? context.links().newest(NodeIds.of(route), each -> each.link().isDialed())
                : null;
    }

    private void dialSeed(Join join) {
        if (waiting.contains(join)) {
            dials.dial(List.of(Directory.hostPort(join.seed)), null, result -> seedDialed(join, result));
        }
    }

    private void seedDialed(Join join, Dials.Result result) {
        switch (result) {
            case Dials.Connected(PeerLink link) -> {
                join.link = link;
                checkers.add(new Checker(link, Origin.SEED));
            }
            case Dials.Failed failed
            when failed.listener() == Dials.Listener.BUSY && join.retries < MAX_BUSY_RETRIES -> {
                join.retries++;
                context.clock().schedule(BUSY_RETRY_NANOS, () -> dialSeed(join));
            }
            case Dials.Failed failed -> {
                if (failed.listener() != Dials.Listener.NONE && waiting.remove(join)) {
                    join.proceed.accept(join.seed);
                }
                join.error = describe(join, failed);
            }
        }
        advance();
    }

    /** Words a failure as the transport would. The caller of the join puts the seed's address in front. */
    private static String describe(Join join, Dials.Failed failed) {
        String prefix = Directory.hostPort(join.seed) + ": ";
        String why = failed.why().startsWith(prefix) ? failed.why().substring(prefix.length()) : failed.why();
        return failed.listener() == Dials.Listener.NONE ? "cannot connect: " + why : why;
    }

    private void dialExtraSeeds() {
        if (!isDecided && !isChecking) {
            options.extraSeeds().get().stream().limit(MAX_EXTRA_SEEDS).forEach(seed -> dial(seed, Origin.EXTRA_SEED));
        }
        otherDials--;
        advance();
    }

    private void dial(HostPort address, Origin origin) {
        otherDials++;
        dials.dial(List.of(address), null, result -> {
            otherDials--;
            if (result instanceof Dials.Connected(PeerLink link)) {
                checkers.add(new Checker(link, origin));
            }
            advance();
        });
    }

    /** Starts the next check, or fails the joins for which none is possible. */
    private void advance() {
        membersChanged();
        if (isDecided) {
            disposeOfCheckers(List.of());
        } else if (!isChecking && !checkers.isEmpty()) {
            Checker checker = checkers.remove();
            isChecking = true;
            checks.run(checker.link(), outcome -> checked(checker, outcome));
        } else if (!isChecking && otherDials == 0) {
            for (Join join : List.copyOf(waiting)) {
                if (join.error != null && waiting.remove(join)) {
                    join.fail.accept(join.error);
                }
            }
        }
    }

    private void checked(Checker checker, DialBackCheck.Outcome outcome) {
        isChecking = false;
        switch (outcome) {
            case Checked checked -> decide(checker, checked);
            case Aborted _ -> giveUp(checker, "the link was closed during the dial-back check");
            case Referred referred -> {
                if (checker.origin() != Origin.REFERRAL) {
                    referred.homes().forEach(home -> dial(Directory.hostPort(home), Origin.REFERRAL));
                }
                giveUp(checker, "the seed is outbound-only, and none of its home nodes responds");
            }
        }
    }

    private void giveUp(Checker checker, String why) {
        for (Join join : waiting) {
            if (checker.link().equals(join.link)) {
                join.link = null;
                join.error = why;
            }
        }
        context.links().close(checker.link());
        advance();
    }

    private void decide(Checker checker, Checked checked) {
        isDecided = true;
        PeerLink link = checker.link();
        if (checked.isBlocked()
                && !isNeededAsHome(checked)
                && checks.withoutSupport(checked.report().membersWithoutSupport())
                        .isEmpty()) {
            membership.moveTo(NodeIds.standIn(directory.localId()));
        }
        checks.report(link, checked);
        if (directory.isOutboundOnly()) {
            homes.offer(link);
        } else if (waiting.isEmpty()) {
            membership.exchangeWith(link.link().peer());
        }
        release(directory.isOutboundOnly() || checker.origin() != Origin.SEED ? link : null);
    }

    /**
     * Returns whether another member has this one as its home node, or may be about to. If members that start together
     * check each other and all fail, they must not all become outbound-only, so the lower node ID stays ordinary.
     */
    private boolean isNeededAsHome(Checked checked) {
        return context.links().all().stream()
                .filter(link -> !link.link().isDialed())
                .anyMatch(link -> link.role() == PeerLink.Role.CLIENT
                        || !checked.isTranslated() && link.id() > directory.localId());
    }

    /**
     * Lets the waiting joins proceed.
     *
     * @param substitute the link for the joins that have none, or null if they are to call their seeds directly
     */
    private void release(@Nullable PeerLink substitute) {
        List<Join> joins = List.copyOf(waiting);
        waiting.clear();
        var used = new ArrayList<PeerLink>();
        for (Join join : joins) {
            PeerLink link = join.link != null && context.links().isOpen(join.link) ? join.link : substitute;
            if (link != null) {
                used.add(link);
                join.proceed.accept(NodeIds.linkPeer(link.id()));
            } else if (join.error != null) {
                join.fail.accept(join.error);
            } else {
                join.proceed.accept(join.seed);
            }
        }
        disposeOfCheckers(used);
    }

    /** Offers the spare links as home links, and closes those that have no use. The others are closed when idle. */
    private void disposeOfCheckers(List<PeerLink> used) {
        while (!checkers.isEmpty()) {
            PeerLink link = checkers.remove().link();
            if (directory.isOutboundOnly()) {
                homes.offer(link);
            } else if (!used.contains(link)) {
                context.links().close(link);
            }
        }
    }
}
