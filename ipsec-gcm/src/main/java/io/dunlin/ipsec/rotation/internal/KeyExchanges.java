package io.dunlin.ipsec.rotation.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.ipsec.exchange.Fragments;
import io.dunlin.ipsec.exchange.HybridKem;
import io.dunlin.ipsec.rotation.RotationConfig;
import java.security.InvalidKeyException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Runs the key exchanges with all peers (docs/adr/0018). There is one for each cluster key and pair of incarnations:
 * <ol>
 *   <li>The node with the smaller name is the initiator. When it holds the key that the peer reports as its newest, it
 *       sends a request with a fresh share, and retransmits it until it gets a reply.
 *   <li>The responder verifies the request, derives the pair key, and replies with its own share. It answers a
 *       duplicate request with the same reply.
 *   <li>The initiator verifies the reply, derives the pair key, and wipes its private keys.
 * </ol>
 *
 * <p>A node offers a cluster key to a peer only when it has their pair key. {@link Rotation} therefore waits for an
 * exchange as it waits for any offer, and the previous key stays in use until both nodes have finished.
 */
public final class KeyExchanges {
    /**
     * The maximum number of peers served in one pass. An exchange takes milliseconds, so a large cluster could
     * otherwise delay the next tick long enough to look like a pause, and overflow socket buffers.
     */
    private static final int MAX_PER_PASS = 64;

    /**
     * The number of peers up to which every message is processed on arrival. In a larger cluster, the exchanges of a
     * rotation wait for the next tick, because each batch of completed exchanges makes the data path take a new table.
     */
    private static final int SMALL_CLUSTER = 16;

    private static final byte[] EMPTY = {};

    private final String name;
    private final Peers peers;
    private final PairKeys keys;
    private final HybridKem kem;
    private final PeerAuthenticator authenticator;
    private final Channels channels;
    private final RotationConfig config;

    private enum Progress {
        NONE,
        WORKED,
        COMPLETED
    }

    KeyExchanges(
            String name,
            Peers peers,
            PairKeys keys,
            HybridKem kem,
            PeerAuthenticator authenticator,
            Channels channels,
            RotationConfig config) {
        this.name = name;
        this.peers = peers;
        this.keys = keys;
        this.kem = kem;
        this.authenticator = authenticator;
        this.channels = channels;
        this.config = config;
    }

    /**
     * Processes the waiting messages, and sends the requests that are due. Returns the peers with a new pair key.
     *
     * @param isTick whether this is the periodic call, as opposed to the one after a batch of messages
     * @param senders the senders of that batch, which are the only peers to visit in a large cluster
     */
    List<Peer> advance(BootId ownBoot, KeyRing ring, boolean isTick, Iterable<Peer> senders, long nowNanos) {
        var completed = new ArrayList<Peer>();
        int remaining = MAX_PER_PASS;
        boolean isFullPass = isTick || peers.size() <= SMALL_CLUSTER;
        for (Peer peer : isFullPass ? peers.after(name) : senders) {
            Incarnation incarnation = peer.incarnation();
            boolean mayWait = !isFullPass && peer.canSend();
            if (incarnation == null || mayWait) {
                continue;
            }
            Progress progress = receive(ownBoot, ring, peer, incarnation, nowNanos);
            if (progress == Progress.COMPLETED) {
                completed.add(peer);
            }
            boolean hasSent = request(ownBoot, ring, peer, incarnation, nowNanos);
            if ((hasSent || progress != Progress.NONE) && --remaining == 0) {
                break;
            }
        }
        return completed;
    }

    private boolean isInitiator(Peer peer) {
        return name.compareTo(peer.name()) < 0;
    }

    /** Sends or retransmits a request if one is due, and returns whether it did. */
    private boolean request(BootId ownBoot, KeyRing ring, Peer peer, Incarnation incarnation, long nowNanos) {
        // This node may be unable or unwilling to take the peer's newer key, and must agree on one of its own
        // meanwhile.
        KeyId key = ring.isBehind(peer.newest()) ? ring.newest() : peer.newest();
        RingKey clusterKey = key == null ? null : ring.key(key);
        if (key == null || clusterKey == null || !peer.isAlive()) {
            return false;
        }
        Exchange exchange = keys.find(key, incarnation);
        if (!isInitiator(peer)) {
            if (exchange != null && peer.offered(key) != null) {
                exchange.acknowledge(); // The initiator offers the key only after it has received the reply.
            }
            return false;
        }
        if (exchange == null) {
            if (keys.isFull(key)) {
                return false;
            }
            HybridKem.Initiator initiator = kem.initiate();
            int length = channels.isEstablished(peer)
                    ? Math.max(config.keyLength(), clusterKey.length())
                    : ExchangeMessage.MIXED;
            var request =
                    new ExchangeMessage(false, ownBoot, incarnation.boot(), key, length, initiator.share(), EMPTY);
            exchange = Exchange.ofRequest(request, request.transcript(name, peer.name(), EMPTY), initiator);
            keys.add(key, incarnation, exchange);
        } else if (exchange.initiator() == null
                || nowNanos - exchange.sentNanos()
                        < peer.retryDelay(
                                exchange.transmissions(), config.retry().toNanos())) {
            return false;
        }
        send(peer, exchange, nowNanos);
        return true;
    }

    /**
     * Processes the peer's waiting message. A message that has overtaken the peer's boot ID or the cluster key keeps
     * waiting.
     */
    private Progress receive(BootId ownBoot, KeyRing ring, Peer peer, Incarnation incarnation, long nowNanos) {
        ExchangeInbox inbox = peer.inbox();
        ExchangeMessage message = inbox.peek();
        RingKey key = message == null ? null : ring.key(message.key());
        if (message == null || key == null || !message.from().equals(incarnation.boot())) {
            return Progress.NONE;
        }
        inbox.clear();
        if (!message.to().equals(ownBoot) || message.isReply() != isInitiator(peer)) {
            return Progress.NONE;
        }
        try {
            boolean isCompleted = message.isReply()
                    ? finish(incarnation, key, message)
                    : respond(peer, incarnation, key, message, nowNanos);
            inbox.setRejected(inbox.isRejected() && !isCompleted);
            return isCompleted ? Progress.COMPLETED : Progress.WORKED;
        } catch (InvalidKeyException e) {
            // The message leaves no trace in the exchange, so the genuine one can still follow a forgery.
            inbox.setRejected(true);
            return Progress.WORKED;
        }
    }

    private boolean respond(Peer peer, Incarnation incarnation, RingKey key, ExchangeMessage request, long nowNanos)
            throws InvalidKeyException {
        byte[] requestTranscript = request.transcript(peer.name(), name, EMPTY);
        Exchange existing = keys.find(key.id(), incarnation);
        if (existing != null && Arrays.equals(existing.requestTranscript(), requestTranscript)) {
            send(peer, existing, nowNanos);
        }
        if (existing != null || keys.isFull(key.id())) {
            return false;
        }
        PeerIdentity identity = authenticate(peer.name(), requestTranscript, request);
        HybridKem.Response response = kem.respond(request.share());
        var reply = new ExchangeMessage(
                true, request.to(), request.from(), key.id(), request.keyLength(), response.share(), EMPTY);
        byte[] transcript = reply.transcript(name, peer.name(), requestTranscript);
        RingKey pairKey = pairKey(key, reply, response.secret(), transcript);
        var exchange = Exchange.ofReply(reply, requestTranscript, transcript, pairKey, identity);
        keys.add(key.id(), incarnation, exchange);
        send(peer, exchange, nowNanos);
        return true;
    }

    private boolean finish(Incarnation peer, RingKey key, ExchangeMessage reply) throws InvalidKeyException {
        Exchange exchange = keys.find(key.id(), peer);
        HybridKem.Initiator initiator = exchange == null ? null : exchange.initiator();
        if (exchange == null || initiator == null) {
            return false;
        }
        byte[] transcript = reply.transcript(peer.name(), name, exchange.requestTranscript());
        PeerIdentity identity = authenticate(peer.name(), transcript, reply);
        exchange.complete(pairKey(key, reply, initiator.finish(reply.share()), transcript), identity);
        return true;
    }

    private static RingKey pairKey(RingKey key, ExchangeMessage reply, byte[] secret, byte[] transcript) {
        return reply.keyLength() == ExchangeMessage.MIXED
                ? key.mix(secret, transcript)
                : key.replace(secret, transcript, reply.keyLength());
    }

    /** A signature that was valid once stays valid, even if its certificate is renewed or its root CA is replaced. */
    private PeerIdentity authenticate(String peer, byte[] transcript, ExchangeMessage message)
            throws InvalidKeyException {
        PeerIdentity identity = authenticator.identity(peer);
        String signer = identity.signer();
        if (identity.mustSign() && (signer == null || !authenticator.verify(signer, transcript, message.proof()))) {
            throw new InvalidKeyException("the key share was not signed by " + peer);
        }
        return identity;
    }

    private void send(Peer peer, Exchange exchange, long nowNanos) {
        ExchangeMessage message = exchange.transmit(authenticator, nowNanos);
        if (message != null) {
            // The envelope of each fragment has both names, which may take up to half of the packet.
            int names = name.getBytes(UTF_8).length + peer.name().getBytes(UTF_8).length;
            Fragments.split(message.encode(), Fragments.MAX_LENGTH - Channels.OVERHEAD - names)
                    .forEach(fragment -> channels.send(peer, fragment));
        }
    }
}
