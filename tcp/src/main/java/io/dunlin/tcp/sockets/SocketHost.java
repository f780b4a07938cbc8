package io.dunlin.tcp.sockets;

import io.dunlin.tcp.BufferBudget;
import io.dunlin.tcp.SctpRelay;
import io.dunlin.tcp.TcpStack;
import io.dunlin.tcp.UdpStack;
import io.dunlin.vxlan.io.MemoryDevice;
import io.dunlin.vxlan.packet.PacketBatch;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Memory;
import java.io.InterruptedIOException;
import java.net.BindException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.LockSupport;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import javax.net.ServerSocketFactory;
import javax.net.SocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * The user-space socket stack of one overlay network endpoint. It consists of the TCP and UDP implementations and a
 * timer thread. Thread-safe. A virtual thread that blocks on a socket does not pin its carrier thread.
 */
public final class SocketHost implements AutoCloseable {
    private static final long MAX_SLEEP = TimeUnit.SECONDS.toNanos(10);

    /**
     * The timer thread's minimum sleep time, which is also the longest that this thread can delay a timer. While
     * traffic is flowing, expired timers are run by whichever thread acquires the lock, because waking the timer thread
     * costs more than processing a packet.
     */
    private static final long MIN_SLEEP = TimeUnit.MILLISECONDS.toNanos(4);

    /**
     * The number of worker polls after which a queued packet is guaranteed to have been sent. The first poll may have
     * checked the queue before the packet was added, the second drains the queue, and the third shows that the second
     * poll's batch has been sent.
     */
    private static final int POLLS_TO_FLUSH = 3;

    private final SocketDevice device;
    private final Names names;
    private final LongSupplier nanoClock;
    private final long origin;
    private final ReentrantLock lock = new ReentrantLock();
    private final TcpStack tcp;
    private final UdpStack udp;
    private final SctpRelay sctp;
    private final TcpSockets tcpSockets;
    private final UdpSockets udpSockets;
    private final Reassembly fragments;
    private volatile Thread thread;

    /**
     * Identifies this socket stack in the node's shared IP reassembly buffer, so that its fragments are kept separate
     * from those of other stacks.
     */
    private final Object fragmentScope = new Object();

    /** Signaled whenever the lock is released while {@link #activityWaiters} is positive. */
    private final Condition activity = lock.newCondition();

    // Guarded by the lock.

    /** A {@link ByteBuffer} view of the UDP stack's output buffer. Created lazily when the first packet is sent. */
    private ByteBuffer udpPacket = ByteBuffer.allocate(0);

    /** The time at which the timer thread is scheduled to wake up. */
    private long wakeupTime;

    /** The time at which the socket stack's lock was last acquired. */
    private long lockedAt;

    /** The number of times that the data path worker has polled for outgoing packets. */
    private long polls;

    private int activityWaiters;

    /**
     * Whether the socket stack is closed, so that socket operations fail. Packets are still processed until the stack
     * is detached from its device, so that RSTs can be sent.
     */
    private volatile boolean isClosed;

    private volatile boolean isDetached;

    /** Selects the threads that may still use the stack while the JVM exits, or null for all threads. */
    private volatile @Nullable Predicate<Thread> survivors;

    /** Whether {@link #closeConnections} has taken over the connections from their sockets. */
    private volatile boolean isExiting;

    /**
     * Starts a socket stack on a packet device. The stack takes exclusive ownership of the device's packets, so no
     * other code may read from the device.
     *
     * @param name the name for the timer thread
     * @param addresses the stack's local addresses
     * @param nanoClock a monotonic clock, in nanoseconds
     * @param random a source of unpredictable numbers
     */
    public SocketHost(
            String name,
            MemoryDevice device,
            List<IpAddress> addresses,
            Names names,
            LongSupplier nanoClock,
            RandomGenerator random) {
        this(name, device, addresses, names, nanoClock, random, BufferBudget.ofHeap());
    }

    /**
     * Starts a socket stack like the other constructor, but charges the memory used by its connections and flows to a
     * shared memory budget.
     */
    public SocketHost(
            String name,
            MemoryDevice device,
            List<IpAddress> addresses,
            Names names,
            LongSupplier nanoClock,
            RandomGenerator random,
            BufferBudget budget) {
        this(name, device, addresses, names, new Routes() {}, new SocketHosts(nanoClock, random, budget));
    }

    SocketHost(
            String name, MemoryDevice device, List<IpAddress> addresses, Names names, Routes routes, SocketHosts node) {
        RandomGenerator random = node.random();
        this.device = new SocketDevice(device, this);
        this.names = names;
        this.nanoClock = node.nanoClock();
        this.origin = nanoClock.getAsLong();
        this.fragments = node.fragments();
        this.tcp = new TcpStack(addresses, device.mtu(), random, this.device, node.budget());
        this.udp = new UdpStack(addresses, device.mtu(), random, this::send);
        this.sctp = new SctpRelay(addresses, device.mtu(), random, this.device::sendSingle);
        udp.chargeTo(node.budget());
        sctp.chargeTo(node.budget());
        this.tcpSockets = new TcpSockets(this, addresses, routes, random);
        this.udpSockets = new UdpSockets(this, addresses, routes);
        this.thread = Thread.ofVirtual().name("dunlin-sockets-" + name).unstarted(this::run);
        thread.start();
        device.handOver(this.device);
    }

    private long now() {
        return nanoClock.getAsLong() - origin;
    }

    private void send(Memory packet, int bytes) {
        if (LoopbackQueue.isLoopback(packet, 0)) {
            device.loopback().add(packet, 0, bytes);
            return;
        }
        if (udpPacket.capacity() == 0) {
            udpPacket = packet.segment().asByteBuffer();
        }
        device.sendSingle(udpPacket.limit(bytes).position(0));
    }

    /** Runs the timer thread, which fires the connections' timers while no packets arrive. */
    private void run() {
        Thread self = Thread.currentThread();
        boolean isFailing = false;
        while (!isDetached && self.equals(thread)) {
            try {
                LockSupport.parkNanos(scheduleSleep());
                lock();
                wakeupTime = 0;
                unlock();
                isFailing = false;
            } catch (RuntimeException | Error e) {
                // The application may have exhausted the heap for a moment, and the timers must outlive that.
                if (!isFailing) {
                    isFailing = true;
                    report(e);
                }
                LockSupport.parkNanos(MIN_SLEEP);
            }
        }
        LockSupport.unpark(thread); // A successor must schedule its wakeup again, which this thread may have replaced.
    }

    private static void report(Throwable failure) {
        try {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), failure);
        } catch (OutOfMemoryError e) {
            // The report needs memory too, and the timers matter more.
        }
    }

    /**
     * Moves the TCP timers from a virtual thread to a platform daemon thread, so that retransmissions are not delayed
     * when the application's virtual threads keep all carrier threads busy. Idempotent.
     */
    public synchronized void usePlatformTimerThread() {
        Thread previous = thread;
        if (previous.isVirtual() && !isDetached) {
            Thread next = Thread.ofPlatform().daemon().name(previous.getName()).unstarted(this::run);
            next.setContextClassLoader(previous.getContextClassLoader());
            thread = next;
            next.start();
            LockSupport.unpark(previous);
        }
    }

    private long scheduleSleep() {
        lock.lock();
        try {
            long now = now();
            wakeupTime = Math.clamp(tcp.due(), now + MIN_SLEEP, now + MAX_SLEEP);
            return wakeupTime - now;
        } finally {
            lock.unlock();
        }
    }

    // ------------------------------------------------------------------ called by the device, under the lock

    /** Resumes sending, because the worker is polling for packets. */
    void resume() {
        polls++;
        tcp.resume(now());
        tcpSockets.afterPoll();
        udpSockets.afterPoll();
    }

    /** Processes a possibly coalesced TCP packet. Returns false if the packet is not TCP. */
    boolean take(PacketBatch batch, int index) {
        return tcp.take(batch, index, now());
    }

    /** Processes a single packet or fragment of any protocol. */
    void take(Memory packet, int bytes) {
        long now = now();
        if (!Reassembly.isFragment(packet, bytes)) {
            take(packet, bytes, now);
            return;
        }
        Memory whole = fragments.add(fragmentScope, packet, bytes, now);
        if (whole != null) {
            take(whole, whole.size(), now);
        }
    }

    private void take(Memory packet, int bytes, long now) {
        tcp.take(packet, bytes, now);
        udp.take(packet, bytes, now);
        sctp.take(packet, bytes);
    }

    // ------------------------------------------------------------------ called by sockets

    Condition newCondition() {
        return lock.newCondition();
    }

    void lock() {
        lock.lock();
        try {
            haltUnlessSurvivor();
            advanceTime();
        } catch (RuntimeException | Error e) {
            lock.unlock(); // The caller's finally block has not been entered yet.
            throw e;
        }
    }

    /** Never returns in a thread that {@link #haltThreadsExcept} has excluded. */
    private void haltUnlessSurvivor() {
        Predicate<Thread> allowed = survivors;
        if (allowed == null || allowed.test(Thread.currentThread())) {
            return;
        }
        while (lock.isHeldByCurrentThread()) {
            lock.unlock();
        }
        while (true) {
            Thread.interrupted();
            LockSupport.park(this);
        }
    }

    private void advanceTime() {
        lockedAt = now();
        if (tcp.due() <= lockedAt) {
            tcp.tick(lockedAt);
        } else {
            tcp.at(lockedAt);
        }
    }

    void unlock() {
        boolean isTimerEarlier;
        boolean hasOutput;
        try {
            if (lock.getHoldCount() == 1) {
                device.loopback().deliverTo(this);
            }
            if (activityWaiters > 0) {
                activity.signalAll();
            }
            isTimerEarlier = advanceWakeup();
            hasOutput = hasOutput();
        } finally {
            lock.unlock();
        }
        wake(isTimerEarlier, hasOutput);
    }

    /**
     * Reschedules the timer thread to wake up earlier if a TCP timer is due before the planned wakeup. Returns whether
     * the timer thread must be woken.
     */
    private boolean advanceWakeup() {
        long due = Math.max(tcp.due(), lockedAt + MIN_SLEEP);
        boolean isEarlier = due < wakeupTime;
        if (isEarlier) {
            wakeupTime = due;
        }
        return isEarlier;
    }

    private boolean hasOutput() {
        return tcp.isWaiting() || tcpSockets.hasPendingCloses();
    }

    private void wake(boolean timerThread, boolean worker) {
        if (timerThread) {
            LockSupport.unpark(thread);
        }
        if (worker) {
            device.signalWorker();
        }
    }

    /**
     * Waits on a condition of the socket stack's lock, and may return early. Waiting releases the lock, so this method
     * first performs the same deferred work as {@link #unlock}. Otherwise the caller could wait for the reply to a
     * packet that is never sent.
     *
     * @param nanos the maximum time to wait, or {@link Deadline#UNLIMITED}
     * @return the remaining time
     */
    @SuppressWarnings("WaitNotInLoop") // The callers check their condition in a loop.
    long await(Condition condition, long nanos) throws InterruptedException {
        if (!device.loopback().isEmpty()) {
            device.loopback().deliverTo(this);
            activity.signalAll();
            return nanos; // The delivery may have satisfied the caller's condition.
        }
        wake(advanceWakeup(), hasOutput());
        try {
            if (nanos != Deadline.UNLIMITED) {
                return condition.awaitNanos(nanos);
            }
            condition.await();
            return nanos;
        } finally {
            haltUnlessSurvivor();
            advanceTime();
        }
    }

    Deadline deadline(Duration timeout) {
        return new Deadline(nanoClock, timeout);
    }

    Deadline noDeadline() {
        return new Deadline(nanoClock, Deadline.UNLIMITED);
    }

    /**
     * Waits until another thread has used the socket stack, or until the deadline expires. The caller must hold the
     * stack's lock.
     */
    void awaitActivity(Deadline deadline) {
        activityWaiters++;
        try {
            deadline.awaitUninterruptibly(this, activity);
        } finally {
            activityWaiters--;
        }
    }

    long polls() {
        return polls;
    }

    /** Returns whether the device's transmit queue is too full for a datagram. The caller must hold the stack's lock. */
    boolean isCongested() {
        return device.isCongested();
    }

    void signalWorker() {
        device.signalWorker();
    }

    /**
     * Blocks while the device's transmit queue is too full for another datagram, like a kernel socket with a full send
     * buffer. The caller must hold the socket stack's lock.
     */
    void awaitQueueSpace() throws InterruptedIOException {
        while (device.isCongested() && !isClosed) {
            device.signalWorker();
            activityWaiters++;
            try {
                noDeadline().await(this, activity);
            } finally {
                activityWaiters--;
            }
        }
    }

    /**
     * Waits until the data path worker has sent all currently queued packets. The caller must hold the socket stack's
     * lock.
     */
    void flush(Deadline deadline) {
        long target = polls + POLLS_TO_FLUSH;
        while (polls < target && !isDetached && !deadline.isExpired()) {
            device.signalWorker();
            awaitActivity(deadline);
        }
    }

    void requireOpen() throws SocketException {
        if (isClosed || isExiting) {
            haltUnlessSurvivor();
            throw new SocketException("Socket closed");
        }
    }

    /**
     * Runs an action on the TCP stack while holding this object's internal lock. Intended for adapters to APIs other
     * than Java sockets. Connection callbacks run under the same lock. Neither the action nor the callbacks may block.
     */
    public <T extends @Nullable Object> T withTcp(Function<TcpStack, T> action) {
        lock();
        try {
            return action.apply(tcp);
        } finally {
            unlock();
        }
    }

    /**
     * Runs an action on the UDP stack while holding this object's internal lock. To send many datagrams, use a single
     * action, so that the lock is acquired only once.
     */
    public <T extends @Nullable Object> T withUdp(Function<UdpStack, T> action) {
        lock();
        try {
            return action.apply(udp);
        } finally {
            unlock();
        }
    }

    /** Runs an action on the SCTP relay while holding this object's internal lock. */
    public <T extends @Nullable Object> T withSctp(Function<SctpRelay, T> action) {
        lock();
        try {
            return action.apply(sctp);
        } finally {
            unlock();
        }
    }

    /** Returns the memory budget that limits the buffers of this socket stack's connections and flows. */
    public BufferBudget budget() {
        return tcp.budget();
    }

    TcpStack tcp() {
        return tcp;
    }

    UdpStack udp() {
        return udp;
    }

    /** Resolves a host name on the overlay network. May block. */
    public InetAddress resolve(String host) throws UnknownHostException {
        List<IpAddress> found = names.find(host);
        if (found.isEmpty()) {
            throw new UnknownHostException(host + ": name not found in any network of this endpoint");
        }
        return InetAddress.getByAddress(host, found.getFirst().toInetAddress().getAddress());
    }

    /** Resolves the address through the overlay network's DNS, unless it is already resolved. */
    InetSocketAddress resolve(InetSocketAddress address) throws UnknownHostException {
        return address.isUnresolved()
                ? new InetSocketAddress(resolve(address.getHostString()), address.getPort())
                : address;
    }

    /**
     * Returns the low-level TCP socket operations (listen, connect and close), for adapters to APIs other than
     * {@code java.net}.
     */
    public TcpSockets tcpSockets() {
        return tcpSockets;
    }

    /** Returns the non-blocking UDP sockets, for adapters to APIs other than {@link OverlayDatagramSocket}. */
    public UdpSockets udpSockets() {
        return udpSockets;
    }

    /** Returns a factory for sockets that connect through the overlay network. */
    public SocketFactory socketFactory() {
        return new OverlaySocketFactory(this);
    }

    /** Returns a factory for server sockets that listen on the overlay network. */
    public ServerSocketFactory serverSocketFactory() {
        return new OverlayServerSocketFactory(this);
    }

    /**
     * Opens a UDP socket.
     *
     * @param port the local port, or 0 for any free port
     * @throws BindException if the port is in use
     */
    public OverlayDatagramSocket datagramSocket(int port) throws BindException {
        return new OverlayDatagramSocket(this, port);
    }

    /**
     * Closes all TCP sockets gracefully, as a kernel does when a process exits. Listeners stop, every connection sends
     * its pending data and then a FIN, and further socket calls fail. Unlike a kernel, the stack discards unread and
     * later input instead of resetting the connection, so the pending data arrives even if the peer keeps sending.
     *
     * <p>This method does not block. Close the endpoint or the node afterwards, which waits for the data to arrive.
     */
    public void closeConnections() {
        lock();
        try {
            isExiting = true;
            tcp.abandonAll();
        } finally {
            unlock();
        }
    }

    /**
     * Blocks all other threads forever when they next use this stack, or wake up in it. Call this only just before the
     * JVM halts, ahead of {@link #closeConnections}. A kernel ends a process's threads before it closes their sockets, so
     * they never see those sockets fail, and never log errors or reconnect.
     *
     * @param allowed selects the threads that continue, which must include the node's own
     */
    public void haltThreadsExcept(Predicate<Thread> allowed) {
        survivors = allowed;
    }

    boolean isExiting() {
        return isExiting;
    }

    /** Makes all further socket calls fail. */
    void markClosed() {
        isClosed = true;
    }

    /** Resets all TCP connections and closes all ports. The caller must hold the socket stack's lock. */
    void closeAll() {
        tcp.closeAll();
        udp.closeAll();
        sctp.closeAll();
    }

    /**
     * Closes all sockets immediately, without waiting for pending data or RSTs to be sent. For a graceful shutdown,
     * call {@link SocketHosts#shutDown} first, as closing an endpoint does.
     */
    @Override
    public void close() {
        markClosed();
        lock.lock();
        try {
            closeAll();
            isDetached = true;
            activity.signalAll();
        } finally {
            lock.unlock();
        }
        LockSupport.unpark(thread);
    }

    /** Returns whether this socket stack has been closed. */
    public boolean isClosed() {
        return isClosed;
    }

    /** Returns whether the socket stack has been detached from its packet device and can no longer send packets. */
    boolean isDetached() {
        return isDetached;
    }
}
