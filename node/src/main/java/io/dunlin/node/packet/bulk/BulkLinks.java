package io.dunlin.node.packet.bulk;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.internal.StreamSockets;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The bulk links of a worker (docs/adr/0096). A link takes these steps:
 * <ol>
 *   <li>The receiver's {@link BulkDetector} notices that a peer's datagrams arrive fast, and one by one.
 *   <li>A {@link ReceivingLink} listens, and the peer gets an {@link Invitation} over UDP.
 *   <li>The peer's {@link SendingLink} connects, and both ends prove that they know the invitation.
 *   <li>Large TCP packets are encrypted without being segmented, and take the link. All other flows stay on UDP.
 *   <li>The sender ends the link when it is idle or lacks {@link LinkQuality}. The {@link InvitationBackoff} decides when
 *       the receiver tries again.
 * </ol>
 *
 * <p>Nothing depends on a link, so each failure only ends it. Confined to the worker's thread, unless stated otherwise.
 */
public final class BulkLinks implements AutoCloseable {
    private static final PrintableLog LOG = PrintableLog.of(BulkLinks.class);

    /** The limit for each direction. A link takes up to 76 KiB of heap. */
    private static final int MAX_LINKS = 32;

    private static final int MAX_LEAD = 64 << 20;

    private final Host host;
    private final IpAddress own;
    private final LongSupplier nanoClock;
    private final RandomGenerator entropy;
    private final BulkDetector detector = new BulkDetector();
    private final InvitationBackoff backoff = new InvitationBackoff();
    private final List<BulkLink> links = new ArrayList<>();

    /** Null until the first link. */
    private @Nullable StreamSockets sockets;

    // The results of the last poll that a full batch has left unserved.
    private int nextReady;
    private int readyCount;

    private int postedInvitations;
    private long tickedAt;

    /** The recent bytes from links, less those of bulk traffic over UDP. */
    private volatile int lead;

    private volatile @Nullable String lastEnd;

    /** What links need of their worker. */
    public interface Host {
        /** Runs a task between two batches. The caller may be an application's thread, in another network namespace. */
        void post(Runnable task);

        /** Returns sockets of the kind that the worker can poll. */
        StreamSockets openSockets() throws IOException;

        /** Starts to call {@link #receive} whenever the source is ready. */
        void watch(Pollable source) throws IOException;

        /** Returns the underlay address of a VTEP, or null if packets do not go there directly. */
        @Nullable
        IpAddress addressOf(IpAddress vtep);

        void send(IpAddress vtep, Invitation invitation);
    }

    /** Creates an instance without links, for a node with the given data-path address. */
    public BulkLinks(Host host, IpAddress own, LongSupplier nanoClock, RandomGenerator entropy) {
        this.host = host;
        this.own = own;
        this.nanoClock = nanoClock;
        this.entropy = entropy;
    }

    /** Looks for bulk traffic in a batch of datagrams that has just been decrypted. */
    public void observe(PacketBatch batch, long nowNanos) {
        int index = detector.sample(batch, nowNanos);
        if (index != PacketBatch.NO_PACKET) {
            var peer = new IpAddress(batch.peerHigh(index), batch.peerLow(index));
            host.post(() -> invite(peer, nowNanos));
        }
    }

    void invite(IpAddress peer, long nowNanos) {
        addToLead(-BulkDetector.BYTES_PER_SAMPLE);
        IpAddress address = host.addressOf(peer);
        List<ReceivingLink> others = all(ReceivingLink.class);
        others.stream().filter(other -> other.peer.equals(peer)).forEach(ReceivingLink::probe);
        // One link listens at a time, so that each gets the fixed port.
        if (address == null
                || others.size() == MAX_LINKS
                || others.stream().anyMatch(other -> other.isListening() || other.peer.equals(peer))
                || !backoff.tryInvite(peer, nowNanos)) {
            return;
        }
        sockets().ifPresent(opened -> {
            var link = new ReceivingLink(opened, peer, address, entropy);
            add(link, nowNanos, () -> host.send(peer, link.listen(own)));
        });
    }

    /** Handles an authentic invitation. */
    public void onInvitation(IpAddress peer, Invitation invitation) {
        if (postedInvitations < MAX_LINKS) {
            host.post(() -> dial(peer, invitation, nanoClock.getAsLong()));
            postedInvitations++;
        }
    }

    private void dial(IpAddress peer, Invitation invitation, long nowNanos) {
        postedInvitations--;
        IpAddress address = host.addressOf(peer);
        SendingLink previous = linkTo(peer);
        if (previous != null) {
            previous.end("the peer has asked for another");
            remove(previous, nowNanos);
        }
        if (address != null && all(SendingLink.class).size() < MAX_LINKS) {
            sockets().ifPresent(opened -> {
                var link = new SendingLink(opened, peer, invitation);
                add(link, nowNanos, () -> link.dial(own, address));
            });
        }
    }

    private <T> List<T> all(Class<T> direction) {
        return links.stream().filter(direction::isInstance).map(direction::cast).toList();
    }

    private Optional<StreamSockets> sockets() {
        try {
            if (sockets == null) {
                sockets = host.openSockets();
                host.watch(sockets);
            }
        } catch (IOException | Error e) {
            // Sockets that the worker does not watch must not be used for the next link.
            close();
            report("cannot open a bulk link: " + e);
        }
        return Optional.ofNullable(sockets);
    }

    private interface Step {
        void run() throws IOException;
    }

    private void add(BulkLink link, long nowNanos, Step start) {
        tickedAt = links.isEmpty() ? nowNanos : tickedAt;
        links.add(link);
        run(link, start);
        LOG.debug("opening {}", describe(link));
    }

    private static void run(BulkLink link, Step step) {
        try {
            step.run();
        } catch (IOException e) {
            link.end(e);
        }
    }

    /** Returns the link that takes a TCP packet for a VTEP, or null if the packet is sent over UDP. */
    public @Nullable SendingLink select(IpAddress vtep, int vni, int flow, int bytes) {
        SendingLink link = linkTo(vtep);
        return link != null && link.takes(vni, flow, bytes) ? link : null;
    }

    private @Nullable SendingLink linkTo(IpAddress vtep) {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i) instanceof SendingLink link
                    && link.peer.low() == vtep.low()
                    && link.peer.high() == vtep.high()) {
                return link;
            }
        }
        return null;
    }

    /** Serves the ready sockets, fills an empty batch with their ESP packets, and returns the number of those. */
    public int receive(PacketBatch batch) throws IOException {
        if (sockets == null) {
            return 0;
        }
        if (nextReady == readyCount) {
            readyCount = sockets.poll();
            nextReady = 0;
        }
        while (nextReady < readyCount && !batch.isFull()) {
            serve(sockets.ready(nextReady++), batch);
        }
        addToLead(batch.bytes());
        return batch.count();
    }

    private void addToLead(int bytes) {
        int sum = lead + bytes; // There is only one writer.
        lead = Math.max(-MAX_LEAD, Math.min(sum, MAX_LEAD));
    }

    private void serve(int socket, PacketBatch batch) {
        for (int i = 0; i < links.size(); i++) {
            BulkLink link = links.get(i);
            try {
                if (link.socket() == socket) {
                    link.onReady(batch);
                }
            } catch (IOException | Error e) {
                // A frame may be half read or half written, so the stream cannot continue.
                link.end(e);
            }
        }
    }

    /** Returns whether any link has sent packets that are not confirmed yet. */
    public boolean isSending() {
        for (int i = 0; i < links.size(); i++) {
            if (links.get(i) instanceof SendingLink link && link.hasUnconfirmed()) {
                return true;
            }
        }
        return false;
    }

    /** Returns whether there are no links, so that no {@link #tick} is needed. */
    public boolean isEmpty() {
        return links.isEmpty();
    }

    public long nextTickNanos() {
        return tickedAt + BulkLink.TICK_NANOS;
    }

    /** Sends the receipts, checks the timeouts, and removes the links that have ended. */
    public void tick(long nowNanos) {
        tickedAt = nowNanos;
        for (int i = links.size() - 1; i >= 0; i--) {
            BulkLink link = links.get(i);
            if (link.endReason() == null) {
                run(link, link::tick);
            }
            if (link.endReason() != null) {
                remove(link, nowNanos);
            }
        }
    }

    private void remove(BulkLink link, long nowNanos) {
        links.remove(link);
        String text = describe(link) + " has ended: " + link.endReason();
        if (link instanceof ReceivingLink) {
            backoff.onEnded(link.peer, nowNanos);
            report(text);
        } else {
            LOG.debug("{}", text);
        }
    }

    private void report(String text) {
        lastEnd = text;
        LOG.debug("{}", text);
    }

    private String describe(BulkLink link) {
        IpAddress address = host.addressOf(link.peer);
        return "the bulk link " + (link instanceof SendingLink ? "to " : "from ")
                + (address == null ? link.peer : address);
    }

    /**
     * Corrects the bottlenecks of the UDP socket. They do not count while links carry most of the bulk traffic. Otherwise,
     * the end of the last link is added to them. Thread-safe.
     */
    public List<String> bottlenecks(List<String> ofSocket) {
        if (ofSocket.isEmpty() || lead > 0) {
            return List.of();
        }
        var all = new ArrayList<>(ofSocket);
        Optional.ofNullable(lastEnd).ifPresent(all::add);
        return List.copyOf(all);
    }

    /** Closes all links. The worker must no longer poll them. */
    @Override
    public void close() {
        links.forEach(link -> link.end("the node has stopped"));
        links.clear();
        if (sockets != null) {
            sockets.close();
            sockets = null;
        }
    }
}
