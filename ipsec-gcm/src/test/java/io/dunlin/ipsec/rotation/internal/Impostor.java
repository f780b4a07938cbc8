package io.dunlin.ipsec.rotation.internal;

import java.util.List;
import java.util.SplittableRandom;

/** A member that intercepts a victim's messages to one peer, and answers them in that peer's name. */
final class Impostor implements Outlet, AutoCloseable {
    private final TestCluster cluster;
    private final String claimed;
    private final String victim;
    private final Rotation rotation;
    final Traffic traffic;

    /**
     * Starts intercepting.
     *
     * @param authenticator the member's own authenticator
     */
    Impostor(TestCluster cluster, String claimed, String victim, PeerAuthenticator authenticator) {
        this.cluster = cluster;
        this.claimed = claimed;
        this.victim = victim;
        this.traffic = new Traffic(cluster.oracle);
        var random = new SplittableRandom(7);
        this.rotation = TestRotations.create(
                claimed, BootId.random(random), KeyRing.EMPTY, TestCluster.CONFIG, random, this, authenticator);
        rotation.members(List.of(new Member(victim, 0), new Member(claimed, 1)));
        cluster.tap = this::intercept;
        rotation.tick(cluster.nowNanos(), cluster.wallMillis);
    }

    private boolean intercept(TestCluster.Message message) {
        if (message.from().equals(victim) && message.to().equals(claimed)) {
            rotation.receive(victim, message.bytes(), cluster.nowNanos());
            rotation.settle(cluster.nowNanos());
            return false;
        }
        return !(message.from().equals(claimed) && message.to().equals(victim));
    }

    /** Returns whether the impostor has the cluster key, which shows that the victim talks to it. */
    boolean hasClusterKey() {
        return !rotation.ring().isEmpty();
    }

    /** Returns whether the impostor can read what the victim sends to the claimed peer. */
    boolean reads() {
        return cluster.node(victim)
                .traffic
                .seal(claimed, 1)
                .flatMap(traffic::open)
                .isPresent();
    }

    /** Returns whether the victim accepts the impostor's packets. */
    boolean forges() {
        return traffic.seal(victim, 2)
                .flatMap(cluster.node(victim).traffic::open)
                .isPresent();
    }

    @Override
    public void send(String to, byte[] message) {
        cluster.inject(claimed, to, message);
    }

    @Override
    public void store(KeyRing ring) {}

    @Override
    public void publish(AssociationTable table) {
        traffic.take(table);
    }

    @Override
    public void close() {
        cluster.tap = _ -> true;
        rotation.close();
        traffic.close();
    }
}
