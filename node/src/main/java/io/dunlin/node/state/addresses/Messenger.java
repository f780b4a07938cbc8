package io.dunlin.node.state.addresses;

import io.dunlin.node.state.addresses.AddressMessage.Body;
import io.dunlin.node.state.addresses.AddressMessage.Hello;
import io.dunlin.node.state.addresses.AddressMessage.Host;
import java.util.List;

/**
 * Sends a node's questions and answers, and applies what every message says about its sender's incarnation, cluster and
 * list of hosts. Not thread-safe.
 */
final class Messenger {
    private final String self;
    private final AddressCluster cluster;
    private final Roster roster;
    private final StoredState store;
    private long incarnation;
    private long bootstrapTime;
    private long serial;

    /** Whether another host has sent its whole list. A digest would hide the hosts that have been silent for long. */
    private boolean hasList;

    /**
     * Starts an incarnation of the node.
     *
     * @param incarnation a number above those of the node's earlier incarnations, or 0 if it is not a host
     * @param firstSerial a random number, so that no answer to an earlier incarnation matches a round of this one
     */
    Messenger(
            String self,
            AddressCluster cluster,
            Roster roster,
            StoredState store,
            long incarnation,
            long bootstrapTime,
            long firstSerial) {
        this.self = self;
        this.cluster = cluster;
        this.roster = roster;
        this.store = store;
        this.bootstrapTime = bootstrapTime;
        this.serial = firstSerial;
        if (incarnation != 0) {
            startIncarnation(incarnation);
        }
    }

    private void startIncarnation(long number) {
        incarnation = number;
        store.putSelf(incarnation, bootstrapTime);
        cluster.announceHost(incarnation);
    }

    boolean isHost() {
        return incarnation != 0;
    }

    /** Returns when the cluster was bootstrapped, in milliseconds since 1970, or 0 if this host has not joined one. */
    long bootstrapTime() {
        return bootstrapTime;
    }

    void setBootstrapTime(long time) {
        bootstrapTime = time;
        store.putSelf(incarnation, bootstrapTime);
        store.trySync();
    }

    long newRound() {
        return ++serial;
    }

    /** Applies a message's header. Returns false if the rest must be ignored, because the sender's incarnation is outdated. */
    boolean accept(AddressMessage message) {
        if (message.incarnation() != 0 && !roster.onMessage(message.from(), message.incarnation())) {
            if (!message.isAnswer()) {
                sendList(message.from());
            }
            return false;
        }
        for (Host host : message.hosts()) {
            roster.merge(host);
            if (isHost()
                    && host.name().equals(self)
                    && (host.incarnation() > incarnation || (host.incarnation() == incarnation && host.isRetired()))) {
                startIncarnation(
                        host.incarnation() + 1); // This host has been reclaimed, or its clock has been set back.
                roster.distrustAll();
            }
        }
        hasList |= message.round() != 0 && !message.hosts().isEmpty();
        return true;
    }

    void ask(Roster.Peer peer, long round, Body body) {
        peer.onAsked();
        send(peer.name, round, false, List.of(), body);
    }

    void answer(AddressMessage question, Body body) {
        boolean isListDifferent = question.incarnation() != 0 && question.digest() != roster.digest(incarnation);
        Roster.Peer peer = roster.peer(question.from());
        if (isListDifferent && question.digest() != 0 && peer != null) {
            peer.mayKnowMore = true;
        }
        send(question.from(), question.round(), true, isListDifferent ? roster.list() : List.of(), body);
    }

    void sendList(String node) {
        send(node, 0, true, roster.list(), new Hello(false));
    }

    /** Asks a host that has not answered or has another list, or tells one that its incarnation is listed as outdated or retired. */
    void remind(Roster.Peer peer, Hello hello) {
        peer.mayKnowMore = false;
        if (peer.isOutdated()) {
            sendList(peer.name);
        } else {
            ask(peer, 0, hello);
        }
    }

    /** Erases this host's membership, and then tells the others, who may claim its shares from then on. */
    void retire() {
        store.retire(incarnation);
        if (store.trySync()) {
            announceRetirement(self);
        }
    }

    /** Tells all hosts that one has retired, which may be this one. */
    void announceRetirement(String name) {
        Roster.Peer known = roster.peer(name);
        var entry = new Host(name, known == null ? incarnation : known.incarnation, true, 0);
        roster.merge(entry);
        roster.peers().stream()
                .filter(Roster.Peer::isWorthAsking)
                .forEach(peer -> send(peer.name, 0, true, List.of(entry), new Hello(false)));
    }

    private void send(String to, long round, boolean isAnswer, List<Host> hosts, Body body) {
        store.onSending();
        long digest = hasList && bootstrapTime != 0 ? roster.digest(incarnation) : 0;
        var message = new AddressMessage(
                self, to, incarnation, ++serial, bootstrapTime, digest, hosts, round, isAnswer, body);
        cluster.send(to, AddressMessageFormat.encode(message));
    }
}
