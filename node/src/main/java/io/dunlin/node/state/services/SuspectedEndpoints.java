package io.dunlin.node.state.services;

import io.dunlin.lb.ServiceTable;
import io.dunlin.node.state.peers.Claim;
import io.dunlin.node.state.records.EndpointRecord;
import java.time.Duration;
import java.util.HashMap;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides when to give up the endpoints of failed nodes. Gossip cannot tell a dead node from a pause or an outage, so
 * such an endpoint is only suspected: it keeps its name and its flows, and is the last resort for new ones. It is given up
 * with proof, or after a whole grace period in which it shows no sign of life and its clients have another backend
 * (docs/adr/0083). Guarded by the node's lock.
 */
public final class SuspectedEndpoints {
    private final GracePeriods grace;
    private final EndpointClaims endpoints;
    private final AtomicReference<ServiceTable> table;
    private final LongSupplier nanoClock;
    private final Consumer<Claim> onGivenUp;

    SuspectedEndpoints(
            GracePeriods grace,
            EndpointClaims endpoints,
            AtomicReference<ServiceTable> table,
            LongSupplier nanoClock,
            Consumer<Claim> onGivenUp) {
        this.grace = grace;
        this.endpoints = endpoints;
        this.table = table;
        this.nanoClock = nanoClock;
        this.onGivenUp = onGivenUp;
    }

    /** Sets the source of the grace period. */
    public void setGracePeriod(Supplier<Duration> length) {
        grace.setLength(length);
    }

    /**
     * Gives up the endpoints whose grace period is over, and returns the time until the next check, if one is needed.
     *
     * @param mayBeAlive selects the nodes that show a sign of life outside the load balancer
     */
    public Optional<Duration> check(Predicate<String> mayBeAlive) {
        long since = grace.checkedAt();
        var isServed = new HashMap<NameInNetwork, Boolean>();
        Predicate<Claim> mustKeep = claim -> mayBeAlive.test(claim.owner())
                || EndpointClaims.servicesOf(claim).stream()
                        .anyMatch(service -> !isServed.computeIfAbsent(service, endpoints::isServed))
                || isHeardSince(claim.owner(), claim.endpoint(), since);
        grace.check(nanoClock.getAsLong(), mustKeep).forEach(onGivenUp);
        return grace.isEmpty() ? Optional.empty() : Optional.of(GracePeriods.CHECK_INTERVAL);
    }

    /** Gives up an endpoint at once, because its process is known to have ended. */
    public void giveUp(String node, EndpointRecord endpoint) {
        find(node, endpoint).forEach(onGivenUp);
    }

    /** Keeps an endpoint for as long as a restart may take, because its host is up and its node's process is not. */
    public void awaitRestart(String node, EndpointRecord endpoint, long failedNanos) {
        find(node, endpoint).forEach(claim -> grace.awaitRestart(claim, failedNanos));
    }

    public boolean contains(String node, EndpointRecord endpoint) {
        return find(node, endpoint).findAny().isPresent();
    }

    /** Returns whether the load balancer has flows to the node, in a service of the endpoint. */
    public boolean hasFlows(String node, EndpointRecord endpoint) {
        return endpoint.services().stream()
                .anyMatch(service -> table.getPlain().hasFlowsTo(endpoint.vni().value(), service, node));
    }

    /** Returns whether the node has sent a packet of one of those flows. */
    public boolean isHeardSince(String node, EndpointRecord endpoint, long sinceNanos) {
        return endpoint.services().stream()
                .anyMatch(
                        service -> table.getPlain().hasHeardFrom(endpoint.vni().value(), service, node, sinceNanos));
    }

    private Stream<Claim> find(String node, EndpointRecord endpoint) {
        return grace.of(node).stream()
                .filter(claim -> claim.endpoint().vni().equals(endpoint.vni())
                        && claim.endpoint().addresses().equals(endpoint.addresses()));
    }
}
