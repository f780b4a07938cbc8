package io.dunlin.ipsec.rotation.internal;

import io.dunlin.ipsec.exchange.HybridKem;
import org.jspecify.annotations.Nullable;

/**
 * This node's side of the key exchange with one incarnation of a peer, for one cluster key. Its share and its pair key
 * are set once and never replaced, so retransmissions cannot make the two nodes disagree.
 */
final class Exchange implements AutoCloseable {
    /**
     * How often a message is transmitted before it is signed again. An identical retransmission can complete the
     * fragments of an earlier one, but a peer may need the proof from a renewed certificate.
     */
    private static final int TRANSMISSIONS_PER_PROOF = 8;

    private final byte[] requestTranscript;
    private final byte[] ownTranscript;

    /** This node's message, until the peer is known to have received it. */
    private @Nullable ExchangeMessage message;

    /** The initiator's private keys, until the reply has arrived. */
    private HybridKem.@Nullable Initiator initiator;

    private @Nullable RingKey pairKey;
    private @Nullable PeerIdentity peer;
    private int transmissions;
    private long sentNanos;

    private Exchange(ExchangeMessage message, byte[] requestTranscript, byte[] ownTranscript) {
        this.message = message;
        this.requestTranscript = requestTranscript;
        this.ownTranscript = ownTranscript;
    }

    /** Creates the initiator's side, which is complete when the reply has arrived. */
    static Exchange ofRequest(ExchangeMessage request, byte[] transcript, HybridKem.Initiator initiator) {
        var exchange = new Exchange(request, transcript, transcript);
        exchange.initiator = initiator;
        return exchange;
    }

    /** Creates the responder's side, which is complete from the start. */
    static Exchange ofReply(
            ExchangeMessage reply, byte[] requestTranscript, byte[] transcript, RingKey pairKey, PeerIdentity peer) {
        var exchange = new Exchange(reply, requestTranscript, transcript);
        exchange.pairKey = pairKey;
        exchange.peer = peer;
        return exchange;
    }

    /** Completes the initiator's side, and wipes its private keys. */
    void complete(RingKey key, PeerIdentity identity) {
        close();
        pairKey = key;
        peer = identity;
    }

    byte[] requestTranscript() {
        return requestTranscript;
    }

    /** Returns the private keys if this node is waiting for a reply, and null otherwise. */
    HybridKem.@Nullable Initiator initiator() {
        return initiator;
    }

    @Nullable
    RingKey pairKey() {
        return pairKey;
    }

    /** Returns the identity under which the peer's share was accepted, or null if the exchange is not complete. */
    @Nullable
    PeerIdentity peer() {
        return peer;
    }

    int transmissions() {
        return transmissions;
    }

    long sentNanos() {
        return sentNanos;
    }

    /** Records a transmission and returns the signed message, or returns null if the peer already has it. */
    @Nullable
    ExchangeMessage transmit(PeerAuthenticator authenticator, long nowNanos) {
        if (message != null && transmissions++ % TRANSMISSIONS_PER_PROOF == 0) {
            message = message.withProof(authenticator.sign(ownTranscript));
        }
        sentNanos = nowNanos;
        return message;
    }

    /** Releases this node's message, which the peer has received. */
    void acknowledge() {
        message = null;
    }

    /** Wipes the private keys and the pair key. */
    @Override
    public void close() {
        message = null;
        if (initiator != null) {
            initiator.close();
            initiator = null;
        }
        if (pairKey != null) {
            pairKey.close();
            pairKey = null;
        }
    }
}
