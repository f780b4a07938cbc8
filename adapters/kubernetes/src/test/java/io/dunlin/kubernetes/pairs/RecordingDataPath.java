package io.dunlin.kubernetes.pairs;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Predicate;

/** A data path that carries nothing, and remembers what it was told. */
final class RecordingDataPath implements DataPath {
    final Set<IpAddress> peers = ConcurrentHashMap.newKeySet();
    final BlockingQueue<IpAddress> removed = new LinkedBlockingQueue<>();
    volatile SecurityAssociations associations = SecurityAssociations.NONE;
    volatile Set<Integer> ports = Set.of();
    volatile boolean passesPackets = true;
    volatile boolean isCalling;

    @Override
    public int mtu() {
        return 1400;
    }

    @Override
    public void associate(SecurityAssociations all) {
        associations = all;
        synchronized (this) {
            notifyAll();
        }
    }

    synchronized void await(Predicate<SecurityAssociations> condition) throws InterruptedException {
        while (!condition.test(associations)) {
            wait();
        }
    }

    @Override
    public void peerRefused(IpAddress peer) {}

    @Override
    public void addPeer(IpAddress peer) {
        peers.add(peer);
    }

    @Override
    public void removePeer(IpAddress peer) {
        peers.remove(peer);
        removed.add(peer);
    }

    @Override
    public boolean probe(IpAddress peer, int bytes, Duration timeout) {
        return passesPackets;
    }

    @Override
    public Set<Integer> listeningPorts() {
        return ports;
    }

    @Override
    public boolean isCalling(IpAddress peer) {
        return isCalling;
    }
}
