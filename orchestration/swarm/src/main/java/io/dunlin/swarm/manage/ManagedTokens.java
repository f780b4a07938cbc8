package io.dunlin.swarm.manage;

import io.dunlin.cluster.identity.Identifiers;
import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.ClusterStore;
import io.dunlin.cluster.manager.Host;
import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.NamePatterns;
import io.dunlin.cluster.state.NetworkEntry;
import io.dunlin.cluster.state.NodeEntry;
import io.dunlin.cluster.state.Scope;
import io.dunlin.cluster.state.TokenEntry;
import io.dunlin.swarm.SwarmToken;
import io.dunlin.swarm.SwarmTokenSpec;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Creates, lists and revokes the scoped tokens of a swarm. */
record ManagedTokens(ClusterMember member, Host host) {
    private record TokenSnapshot(
            String id,
            String name,
            Optional<String> secret,
            List<String> networks,
            List<String> services,
            Map<String, String> labels,
            List<String> endpointNames,
            Instant created,
            Instant expires,
            boolean isSuperseded,
            List<String> nodes)
            implements SwarmToken {
        /** Returns a string representation that omits the secret. */
        @Override
        public String toString() {
            return "token " + name + " (" + id + ")";
        }
    }

    private static SwarmToken describe(ClusterState state, TokenEntry token, Optional<String> secret) {
        return new TokenSnapshot(
                token.id(),
                token.name(),
                secret,
                token.scope().networks(),
                token.scope().services(),
                token.scope().labels(),
                token.names().all(),
                Instant.ofEpochMilli(token.createdMillis()),
                Instant.ofEpochMilli(token.expiresMillis()),
                token.isSuperseded(),
                state.tokens().nodesOf(token.id()).stream()
                        .flatMap(node -> state.node(node).stream())
                        .map(NodeEntry::name)
                        .sorted()
                        .toList());
    }

    List<SwarmToken> all() throws IOException {
        return member.requireManager()
                .read(state -> state.tokens().all().stream()
                        .sorted(Comparator.comparing(TokenEntry::name))
                        .map(token -> describe(state, token, Optional.empty()))
                        .toList());
    }

    /** An ID takes precedence, so that no token can shield another from revocation by having its ID as a name. */
    SwarmToken find(String token) throws IOException {
        if (token.contains("SWMTKN-")) {
            throw new IllegalArgumentException(
                    "expected the name or ID of a token, not the token itself: \"overlay-node token ls\" lists them");
        }
        List<SwarmToken> all = all();
        return all.stream()
                .filter(each -> each.id().equals(token))
                .findFirst()
                .or(() -> all.stream()
                        .filter(each -> each.name().equalsIgnoreCase(token))
                        .findFirst())
                .orElseThrow(() -> Rejections.notFound(
                        "token " + token + " not found: run \"overlay-node token ls\" to list the tokens"));
    }

    SwarmToken create(SwarmTokenSpec spec) throws IOException {
        if (member.credentials().isEmpty()) {
            throw new IllegalStateException("an in-memory swarm does not support tokens");
        }
        ClusterStore manager = member.requireManager();
        var scope = new Scope(networkNames(manager, spec), spec.services(), new TreeMap<>(spec.labels()));
        JoinToken token = JoinToken.scoped(manager.read(ClusterState::roots).getFirst(), host.random());
        long now = host.clock().millis();
        var entry = new TokenEntry(
                Identifiers.next(host.random()),
                spec.name(),
                token.hash(),
                scope,
                now,
                now + spec.lifetime().toMillis(),
                new NamePatterns(spec.endpointNames()));
        Commits.commit(manager, new Command.CreateToken(entry));
        return Commits.readBack(
                manager,
                "token " + spec.name(),
                state -> state.tokens()
                        .find(entry.id())
                        .map(stored -> describe(state, stored, Optional.of(token.format()))));
    }

    private static List<String> networkNames(ClusterStore manager, SwarmTokenSpec spec) throws IOException {
        if (spec.networks().isEmpty()) {
            throw new IllegalArgumentException(
                    "token " + spec.name() + " allows no network: name at least one attachable network");
        }
        var names = new ArrayList<String>();
        for (String requested : spec.networks()) {
            NetworkEntry network = manager.read(state -> state.network(requested))
                    .orElseThrow(() -> Rejections.notFound("network " + requested
                            + " not found: create it with \"overlay-node network create --attachable\""));
            if (!network.isAttachable()) {
                throw Rejections.invalid("network " + network.name()
                        + " is not attachable, so only the swarm's tasks can use it: name an attachable network");
            }
            names.add(network.name());
        }
        return names;
    }

    SwarmToken revoke(String token) throws IOException {
        SwarmToken before = find(token);
        ClusterStore manager = member.requireManager();
        Commits.commit(manager, new Command.RevokeToken(before.id()));
        return before;
    }
}
