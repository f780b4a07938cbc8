package io.dunlin.swarm.overlay;

import io.dunlin.cluster.identity.Credentials;
import io.dunlin.cluster.identity.ExchangeProof;
import io.dunlin.cluster.manager.Assignments;
import io.dunlin.cluster.manager.ClusterMember;
import io.dunlin.cluster.manager.Roster;
import io.dunlin.ipsec.rotation.internal.PeerAuthenticator;
import io.dunlin.ipsec.rotation.internal.PeerIdentity;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/**
 * Authenticates key messages and exchanges with the nodes' certificates and the managers' {@link Roster}. It uses only what the node
 * has stored, so it works without a manager. Every listed peer must sign, whatever version it has reported, and
 * a node that has no roster yet trusts nobody. Only an in-memory swarm, which has no certificates, signs nothing. Thread-safe.
 */
final class SwarmAuthenticator implements PeerAuthenticator {
    private final ClusterMember membership;
    private final SecureRandom random;

    // Guarded by this.
    private Trust trust = new Trust(Optional.empty(), List.of());
    private long revision;

    /** Everything on which the result of a verification depends. */
    private record Trust(Optional<Roster> roster, List<X509Certificate> roots) {}

    SwarmAuthenticator(ClusterMember membership, SecureRandom random) {
        this.membership = membership;
        this.random = random;
    }

    private Optional<Roster> roster() {
        return membership.assignments().flatMap(Assignments::roster);
    }

    @Override
    public PeerIdentity identity(String peer) {
        return roster().flatMap(roster -> roster.find(peer))
                .map(node -> PeerIdentity.of(node.id()))
                .orElseGet(() -> membership.credentials().isPresent() ? PeerIdentity.UNKNOWN : PeerIdentity.ANONYMOUS);
    }

    @Override
    public synchronized long revision() {
        var current = new Trust(
                roster(), membership.credentials().map(Credentials::roots).orElse(List.of()));
        if (!current.equals(trust)) {
            trust = current;
            revision++;
        }
        return revision;
    }

    @Override
    public byte[] sign(byte[] transcript) {
        return membership
                .credentials()
                .map(own -> ExchangeProof.sign(own, transcript, random))
                .orElse(new byte[0]);
    }

    @Override
    public boolean verify(String signer, byte[] transcript, byte[] proof) {
        return membership
                .credentials()
                .filter(own -> ExchangeProof.verify(own, signer, transcript, proof))
                .isPresent();
    }
}
