package io.dunlin.overlay.join;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.common.threads.Resources;
import io.dunlin.node.OverlayNode;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.secrets.FollowedToken;
import io.dunlin.overlay.secrets.TokenRenewal;
import io.dunlin.overlay.settings.JoinSettings;
import io.dunlin.overlay.settings.Progress;
import io.dunlin.overlay.settings.Secret;
import io.dunlin.swarm.assembly.SwarmMembership;
import java.io.IOException;
import java.util.Optional;
import java.util.function.Supplier;

/** The token of a swarm's member, from its join or restart on. Confined to the starting thread. */
final class NodeToken {
    private static final PrintableLog LOG = PrintableLog.of(NodeToken.class);

    private final JoinSettings settings;
    private final Progress progress;

    /** The token with which this process has joined, or an empty string if it has resumed from its state. */
    private String joinedWith = "";

    private Optional<FollowedToken> followed = Optional.empty();

    NodeToken(JoinSettings settings, Progress progress) {
        this.settings = settings;
        this.progress = progress;
    }

    /** Reads the token for a join, and returns a source of its latest value. */
    Supplier<String> readForJoin() {
        joinedWith = settings.token().orElseThrow().read();
        // A member with a state directory never needs a worker or manager token again.
        if (settings.state().isEmpty() || SwarmMembership.isScoped(joinedWith)) {
            followed = fileWith(joinedWith);
        }
        return latest(joinedWith);
    }

    boolean isScoped() {
        return readIfPossible().filter(SwarmMembership::isScoped).isPresent();
    }

    /** A member with a state directory can start without its token, so one that cannot be read is only reported. */
    private Optional<String> readIfPossible() {
        try {
            return settings.token().map(Secret::read);
        } catch (BadInput e) {
            LOG.warn("{}", e.getMessage());
            return Optional.empty();
        }
    }

    private Optional<FollowedToken> fileWith(String token) {
        return settings.token().flatMap(Secret::file).map(path -> new FollowedToken(path, token, progress::announce));
    }

    private Supplier<String> latest(String first) {
        return followed.<Supplier<String>>map(file -> file::current).orElse(() -> first);
    }

    /** Follows the token's file, and moves the node to each new scoped token, until the resources are closed. */
    void follow(OverlayNode node, SwarmMembership membership, Resources resources) throws IOException {
        // The token may have been replaced while this node was not running.
        boolean mustPresent = joinedWith.isEmpty() && membership.hasScope();
        String given = mustPresent ? readIfPossible().orElse("") : joinedWith;
        if (mustPresent) {
            followed = fileWith(given);
        }
        if (followed.isPresent()) {
            resources.add(followed.get());
            followed.get().follow(node);
        }
        if (followed.isPresent() || mustPresent) {
            var renewal =
                    new TokenRenewal(latest(given), joinedWith, token -> move(membership, token), progress::announce);
            resources.add(renewal);
            renewal.follow(node);
        }
    }

    /** A node with a worker or manager token needs its new token only if it must join again. */
    private static Optional<String> move(SwarmMembership membership, String token) throws IOException {
        if (!membership.hasScope()) {
            return Optional.empty();
        }
        if (!SwarmMembership.isScoped(token)) {
            throw new IOException("a running node can move only from one scoped token to another");
        }
        return membership.moveTo(token);
    }
}
