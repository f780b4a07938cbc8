package io.dunlin.node;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.vxlan.io.linux.internal.NetworkNamespace;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends numbered 64-byte UDP packets between two workloads, and records when each was sent and how often it arrived.
 * Both sockets belong to this JVM, so both ends share one clock.
 */
final class NumberedStream {
    /** The plaintext marker in each packet, which must never appear on the underlay. */
    static final String PATTERN = "dunlin-numbered-in-the-clear";

    private static final int PAYLOAD = 64 - 28;
    private static final int MAX_NUMBERS = 1 << 20;
    private static final int QUIET_MILLIS = 2000;
    private static final int RECEIVE_BUFFER = 4 << 20;

    private final String name;
    private final DatagramSocket from;
    private final DatagramSocket to;
    private final InetSocketAddress destination;
    private final long gapNanos;
    private final Thread sender;
    private final Thread receiver;

    /**
     * The send time of each packet, or 0 if the kernel rejected it. Written by the sender thread, which stops before
     * the array is read.
     */
    private final long[] sentNanos = new long[MAX_NUMBERS];

    private final byte[] arrivals = new byte[MAX_NUMBERS];
    private volatile int numbers;
    private volatile boolean isStopped;

    private int arrived; // guarded by this
    private int latest; // guarded by this

    private NumberedStream(
            String name, DatagramSocket from, DatagramSocket to, InetSocketAddress destination, int packetsPerSecond) {
        this.name = name;
        this.from = from;
        this.to = to;
        this.destination = destination;
        this.gapNanos = 1_000_000_000L / packetsPerSecond;
        this.sender = Thread.ofPlatform().name("send-" + name).unstarted(this::send);
        this.receiver = Thread.ofPlatform().name("receive-" + name).unstarted(this::receive);
    }

    /** Starts sending. */
    static NumberedStream start(
            NamespaceLab lab, String sender, String receiver, String address, int port, int packetsPerSecond)
            throws IOException {
        var from = NetworkNamespace.of(lab.path(sender)).call(() -> new DatagramSocket());
        var to = NetworkNamespace.of(lab.path(receiver)).call(() -> new DatagramSocket(port));
        to.setReceiveBufferSize(RECEIVE_BUFFER);
        to.setSoTimeout(QUIET_MILLIS);
        var stream = new NumberedStream(
                sender + "-" + receiver, from, to, new InetSocketAddress(address, port), packetsPerSecond);
        stream.receiver.start();
        stream.sender.start();
        return stream;
    }

    private void send() {
        var packet = ByteBuffer.allocate(PAYLOAD);
        packet.putLong(0).put(PATTERN.getBytes(US_ASCII));
        long next = System.nanoTime();
        for (int number = 0; !isStopped && number < MAX_NUMBERS; number++) {
            packet.putLong(0, number);
            sentNanos[number] = System.nanoTime();
            try {
                from.send(new DatagramPacket(packet.array(), PAYLOAD, destination));
            } catch (IOException e) {
                sentNanos[number] = 0; // no route: the workload's device disappeared with its node
            }
            numbers = number + 1;
            next = Math.max(next + gapNanos, System.nanoTime()); // do not send a burst to catch up
            LockSupport.parkNanos(next - System.nanoTime());
        }
    }

    private void receive() {
        var packet = new DatagramPacket(new byte[2048], 2048);
        while (true) {
            try {
                to.receive(packet);
                int number = (int) ByteBuffer.wrap(packet.getData()).getLong();
                synchronized (this) {
                    arrivals[number]++;
                    arrived++;
                    latest = Math.max(latest, number);
                    notifyAll();
                }
            } catch (SocketTimeoutException e) {
                if (isStopped) {
                    return;
                }
            } catch (IOException e) {
                return; // closed
            }
        }
    }

    /** Waits for the arrival of a packet sent after this call. */
    void awaitNext() throws InterruptedException {
        int from = numbers;
        long stop = System.nanoTime() + 60_000_000_000L;
        synchronized (this) {
            while (latest <= from) {
                if (System.nanoTime() > stop) {
                    throw new AssertionError(name + ": nothing came for a minute");
                }
                wait(1000);
            }
        }
    }

    /** Stops sending and waits until no more packets arrive. */
    void stop() throws InterruptedException {
        isStopped = true;
        sender.join();
        receiver.join();
    }

    void close() {
        isStopped = true;
        from.close();
        to.close();
    }

    String name() {
        return name;
    }

    int sent() {
        int sent = 0;
        for (int i = 0; i < numbers; i++) {
            sent += sentNanos[i] != 0 ? 1 : 0;
        }
        return sent;
    }

    synchronized int arrived() {
        return arrived;
    }

    /** Returns the numbers of the packets that arrived more than once. */
    synchronized List<Integer> duplicates() {
        var duplicates = new ArrayList<Integer>();
        for (int i = 0; i < MAX_NUMBERS; i++) {
            if (arrivals[i] > 1) {
                duplicates.add(i);
            }
        }
        return duplicates;
    }

    /** Returns the send times of the packets that never arrived. */
    synchronized long[] lostNanos() {
        var lost = new long[numbers];
        int count = 0;
        for (int i = 0; i < numbers; i++) {
            if (arrivals[i] == 0 && sentNanos[i] != 0) {
                lost[count++] = sentNanos[i];
            }
        }
        return Arrays.copyOf(lost, count);
    }
}
