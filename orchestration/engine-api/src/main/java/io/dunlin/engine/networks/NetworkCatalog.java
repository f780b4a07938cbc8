package io.dunlin.engine.networks;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.docker.engine.ApiVersion;
import io.dunlin.docker.engine.StandIns.StandIn;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.host.SwarmUnavailableException;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmException;
import io.dunlin.swarm.SwarmNetwork;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The networks that a node in a swarm knows during one request: the swarm's, and those of the host's engine. It
 * resolves a name or an ID in Docker's order: a full ID, a name, and then a prefix of an ID.
 */
final class NetworkCatalog {
    /** A network that a client can refer to. */
    sealed interface Entry {
        String id();

        String name();
    }

    record InSwarm(SwarmNetwork network) implements Entry {
        @Override
        public String id() {
            return network.id();
        }

        @Override
        public String name() {
            return network.name();
        }
    }

    /** A network of the host's engine, as the engine lists it. */
    record Local(JsonNode json) implements Entry {
        @Override
        public String id() {
            return json.path("Id").asText();
        }

        @Override
        public String name() {
            return json.path("Name").asText();
        }

        Optional<StandIn> standIn() {
            return StandIn.of(json);
        }
    }

    private final LocalNode node;
    private final Optional<Swarm> swarm;
    private final List<SwarmNetwork> inSwarm;
    private final List<Local> local;

    /** Asks the swarm for its networks, unless the node is restarting. */
    NetworkCatalog(EngineHost host, List<Local> local) throws IOException {
        this.node = host.local();
        this.swarm = host.swarm();
        this.inSwarm = swarm.isPresent() ? swarm.get().networks() : List.of();
        this.local = local;
    }

    /** Reads all networks. */
    static NetworkCatalog read(EngineHost host, HostEngine engine, ApiVersion version) throws IOException {
        return new NetworkCatalog(host, local(engine, version, "/networks"));
    }

    /**
     * Lists the engine's networks, except those of a Docker swarm that it may still belong to. An engine that is absent
     * or stopped has none, so that the swarm can be managed without it.
     */
    static List<Local> local(HostEngine engine, ApiVersion version, String target) {
        try {
            return ApiException.requireSuccess(engine.get(version, target))
                    .json()
                    .valueStream()
                    .filter(network -> !network.path("Scope").asText().equals(NetworkJson.SCOPE))
                    .map(Local::new)
                    .toList();
        } catch (IOException _) {
            return List.of(); // Every request that needs the engine reports the reason.
        }
    }

    /**
     * Returns the swarm's networks. A worker knows only those that it has joined.
     *
     * @throws SwarmUnavailableException if the node is restarting
     */
    List<SwarmNetwork> inSwarm() throws SwarmUnavailableException {
        if (swarm.isEmpty()) {
            throw SwarmUnavailableException.restarting();
        }
        return inSwarm;
    }

    /** Returns the engine's networks, without the stand-ins that would make a swarm network appear twice. */
    List<Local> visible() {
        return local.stream()
                .filter(each -> each.standIn()
                        .filter(standIn -> standIn.isAutomatic()
                                || listed(standIn.overlay()).isPresent())
                        .isEmpty())
                .toList();
    }

    List<StandIn> standIns() {
        return local.stream().flatMap(each -> each.standIn().stream()).toList();
    }

    List<StandIn> standIns(SwarmNetwork network) {
        return standIns().stream()
                .filter(each -> each.represents(network.name()))
                .toList();
    }

    /**
     * Resolves a name or an ID. A stand-in is found only by a name or ID that no other network has.
     *
     * @param scope the scope that the network must have, or an empty string
     * @throws ApiException if several networks match
     */
    Optional<Entry> find(String term, String scope) throws IOException {
        List<Entry> matches = matches(term, scope);
        if (matches.size() > 1) {
            throw ApiException.badRequest(
                    "network " + term + " is ambiguous (" + matches.size() + " matches found): use its full ID");
        }
        return matches.stream().findFirst();
    }

    /**
     * Returns the swarm network that a container is meant to use, which a client may also name by its stand-in. As in
     * Docker, a local network takes precedence over a swarm network of the same name.
     */
    Optional<SwarmNetwork> forContainer(String term) throws IOException {
        List<Entry> matches = matches(term, "");
        if (matches.isEmpty()) {
            return Optional.empty();
        }
        return switch (matches.getFirst()) {
            case InSwarm(var network) -> matches.size() == 1 ? Optional.of(network) : Optional.empty();
            case Local found ->
                found.standIn().isPresent() ? lookUp(found.standIn().get().overlay()) : Optional.empty();
        };
    }

    /** Returns the best matches, with local networks first. */
    private List<Entry> matches(String term, String scope) throws IOException {
        boolean maySpanSwarm = scope.isEmpty() || scope.equals(NetworkJson.SCOPE);
        Predicate<Local> isInScope = each ->
                scope.isEmpty() || scope.equals(each.json().path("Scope").asText());
        List<Entry> shown = Stream.<Entry>concat(
                        visible().stream().filter(isInScope),
                        inSwarm.stream().filter(_ -> maySpanSwarm).map(InSwarm::new))
                .toList();
        List<Entry> all = Stream.<Entry>concat(local.stream().filter(isInScope), shown.stream())
                .distinct()
                .toList();
        List<Entry> exact = Stream.of(
                        select(all, each -> each.id().equals(term)),
                        select(shown, each -> each.name().equals(term)),
                        select(all, each -> each.name().equals(term)),
                        select(
                                shown,
                                each -> each instanceof InSwarm && each.name().equalsIgnoreCase(term)))
                .filter(some -> !some.isEmpty())
                .findFirst()
                .orElse(List.of());
        if (!exact.isEmpty()) {
            return exact;
        }
        // A worker asks before it tries prefixes, because a name such as "db" is also a prefix of an ID.
        Optional<SwarmNetwork> remote = maySpanSwarm ? lookUp(term) : Optional.empty();
        return remote.isPresent()
                ? List.of(new InSwarm(remote.get()))
                : select(all, each -> each.id().startsWith(term));
    }

    private static List<Entry> select(List<Entry> entries, Predicate<Entry> test) {
        return entries.stream().filter(test).toList();
    }

    private Optional<SwarmNetwork> listed(String name) {
        return inSwarm.stream()
                .filter(network -> network.name().equalsIgnoreCase(name))
                .findFirst();
    }

    /**
     * Finds a swarm network by its name. A worker asks the managers about a network that it has not joined, and also
     * accepts a full ID.
     *
     * @throws IOException if the node is restarting, or is a worker that has lost its managers
     */
    Optional<SwarmNetwork> lookUp(String term) throws IOException {
        Swarm running = swarm.orElseThrow(SwarmUnavailableException::restarting);
        Optional<SwarmNetwork> listed = listed(term);
        if (listed.isPresent() || node.isManager() || !LegalName.isLegal(term)) {
            return listed;
        }
        if (!node.error().isEmpty()) {
            throw new IOException("cannot look up network " + term + ": " + node.error());
        }
        try {
            return Optional.of(running.network(term));
        } catch (SwarmException e) {
            if (e.reason() != SwarmException.Reason.NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }
}
