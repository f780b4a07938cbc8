package io.dunlin.node.packet.workers;

import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.edge.host.EventLoop;
import io.dunlin.node.edge.host.ListeningSocket;
import io.dunlin.node.edge.host.NativeSockets;
import io.dunlin.node.edge.host.TaskLane;
import io.dunlin.node.edge.host.TaskLanes;
import io.dunlin.node.edge.shares.NetworkShares;
import io.dunlin.vxlan.io.Pollable;
import io.dunlin.vxlan.io.Signal;
import io.dunlin.vxlan.io.linux.internal.EpollPoller;
import io.dunlin.vxlan.io.linux.internal.TcpDescriptors;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.LongSupplier;

/**
 * An event loop that is part of a worker's duty cycle, and serves published TCP ports on Linux (docs/adr/0055). A round
 * of requests takes these steps, all on the worker's thread unless a {@link Leader} receives the responses:
 * <ol>
 *   <li>The worker finds {@link TcpDescriptors} ready. This class calls the handler of each ready socket, which copies
 *       the client's request into its backend connection.
 *   <li>The worker polls the ingress endpoint's device, and sends the requests of all those clients as one batch.
 *   <li>The worker receives a batch of responses, and each backend connection submits a task.
 *   <li>This class runs the tasks, which write the responses to the clients' sockets.
 * </ol>
 *
 * <p>Sockets, tasks and timers each get a time slice per cycle, so that they cannot starve the worker's packets. Within it,
 * the networks take turns in their {@link TaskLane}s. The loop has no periodic timer.
 */
public final class WorkerLoop implements EventLoop {
    /** The time after which no further handler or task starts in the same cycle, in nanoseconds. */
    private static final long SLICE_NANOS = 1_000_000;

    private static final String DESCRIPTION = "published ports";

    private final Worker worker;
    private final boolean ownsWorker;
    private final LongSupplier nanoClock;
    private final ErrorLog errors;
    private final TcpDescriptors descriptors;
    private final NativeSockets sockets;
    private final TaskLanes lanes;
    private final Tasks tasks = new Tasks();
    private final Timers timers = new Timers();

    /** Counts the tasks that have run, including those of the lanes. Confined to the worker's thread. */
    private int tasksRun;

    private volatile boolean isClosed;

    private WorkerLoop(Worker worker, boolean ownsWorker, LongSupplier nanoClock, ErrorLog errors) throws IOException {
        this.worker = worker;
        this.ownsWorker = ownsWorker;
        this.nanoClock = nanoClock;
        this.errors = errors;
        this.lanes = new TaskLanes(this, nanoClock);
        this.descriptors = new TcpDescriptors();
        this.sockets = new NativeSockets(descriptors, errors);
    }

    /** Adds a loop to a running worker, whose poller must support file descriptors. Close the loop before the worker. */
    static WorkerLoop on(Worker worker, LongSupplier nanoClock, ErrorLog errors) throws IOException {
        return new WorkerLoop(worker, false, nanoClock, errors).register();
    }

    /** Starts a loop on a private worker that forwards no packets, in the calling thread's network namespace. */
    public static WorkerLoop standalone(String name, LongSupplier nanoClock, ErrorLog errors) throws IOException {
        var worker = new Worker(name, EpollPoller.open(), nanoClock, List.of(), errors);
        try {
            worker.start();
            return new WorkerLoop(worker, true, nanoClock, errors).register();
        } catch (IOException | RuntimeException e) {
            worker.close();
            throw e;
        }
    }

    private WorkerLoop register() throws IOException {
        try {
            worker.add(DESCRIPTION, descriptors, this::serveSockets);
            worker.add(DESCRIPTION, tasks, this::serveTasks);
            worker.addAlarm(timers);
            return this;
        } catch (IOException | RuntimeException e) {
            descriptors.close();
            throw e;
        }
    }

    /** Queues the ready sockets in their networks' lanes, and gives the lanes a turn. */
    private int serveSockets(long startNanos) throws IOException {
        queueReadySockets(startNanos);
        return tasks.run(nanoClock.getAsLong());
    }

    private int serveTasks(long startNanos) throws IOException {
        if (!tasks.last.isEmpty()) {
            queueReadySockets(startNanos);
            tasks.queueLast();
        }
        return tasks.run(nanoClock.getAsLong());
    }

    private void queueReadySockets(long startNanos) throws IOException {
        boolean hasMore;
        do {
            hasMore = sockets.queueReady();
        } while (hasMore && hasTime(startNanos));
    }

    private boolean hasTime(long startNanos) {
        return nanoClock.getAsLong() - startNanos < SLICE_NANOS;
    }

    @Override
    public void runSafely(Runnable task) {
        tasksRun++;
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            errors.record(DESCRIPTION, e);
        }
    }

    @Override
    public TaskLane laneOf(NetworkShares network) {
        return lanes.of(network);
    }

    @Override
    public boolean isCurrentThread() {
        return worker.isCurrentThread();
    }

    @Override
    public void execute(Runnable task) {
        if (isClosed) {
            return;
        }
        if (worker.isCurrentThread()) {
            tasks.local.add(task); // The worker checks this queue before it sleeps.
        } else {
            tasks.submitted.add(task);
            tasks.signal.raise();
        }
    }

    @Override
    public void executeLast(Runnable task) {
        tasks.last.add(task);
    }

    @Override
    public synchronized <T> T call(Callable<T> task) throws IOException {
        if (!isClosed) {
            return worker.call(task);
        }
        try {
            return task.call();
        } catch (IOException | RuntimeException e) {
            throw e;
        } catch (Exception e) {
            throw new IllegalStateException(e);
        }
    }

    @Override
    public void schedule(Duration time, Runnable task) {
        timers.queue.add(new Timer(nanoClock.getAsLong() + time.toNanos(), task));
    }

    @Override
    public ListeningSocket listen(InetSocketAddress address, int backlog, TaskLane lane, Handler handler)
            throws IOException {
        if (isClosed) {
            throw new IOException("the node is shutting down");
        }
        return sockets.listen(address, backlog, lane, handler);
    }

    /** Returns false: a task wakes no thread here, and only the worker's thread may use the sockets. */
    @Override
    public boolean prefersInlineWrites() {
        return false;
    }

    @Override
    public ByteBuffer buffer() {
        return sockets.buffer();
    }

    @Override
    public List<Handler> handlers() {
        return sockets.handlers();
    }

    @Override
    public ErrorLog errors() {
        return errors;
    }

    @Override
    public synchronized void close() {
        if (isClosed) {
            return;
        }
        isClosed = true;
        try {
            worker.remove(tasks);
            worker.remove(descriptors);
            worker.release(() -> {
                sockets.handlers().forEach(handler -> runSafely(handler::end));
                timers.queue.clear();
            });
        } catch (IOException e) {
            errors.record(DESCRIPTION, e);
        } finally {
            descriptors.close();
            if (ownsWorker) {
                worker.close();
            }
        }
    }

    /** The pending tasks, which the worker polls like an in-memory device. */
    private final class Tasks implements Pollable {
        /** The tasks of other threads. */
        private final Queue<Runnable> submitted = new ConcurrentLinkedQueue<>();

        /** Confined to the worker's thread. Adding a task to this queue does not allocate. */
        private final Queue<Runnable> local = new ArrayDeque<>();

        /** The tasks that wait until the sockets have been polled. */
        private final Queue<Runnable> last = new ArrayDeque<>();

        private volatile Signal signal = () -> {};

        private void queueSubmitted() {
            for (Runnable task = submitted.poll(); task != null; task = submitted.poll()) {
                local.add(task);
            }
        }

        void queueLast() {
            queueSubmitted();
            for (; !last.isEmpty(); last.remove()) {
                local.add(last.element());
            }
        }

        /** Runs the pending tasks. Those that they submit run in the next cycle. */
        int run(long startNanos) {
            queueSubmitted();
            int pending = local.size();
            int before = tasksRun;
            int done = 0;
            while (done < pending && (done == 0 || hasTime(startNanos))) {
                runSafely(local.remove());
                done++;
            }
            return Math.max(done, tasksRun - before - done); // A lane's turn counts as the tasks in it.
        }

        @Override
        public int descriptor() {
            return NO_DESCRIPTOR;
        }

        @Override
        public boolean isReady() {
            return !local.isEmpty() || !last.isEmpty() || !submitted.isEmpty();
        }

        @Override
        public void signalTo(Signal poller) {
            signal = poller;
        }
    }

    private record Timer(long dueNanos, Runnable task) {}

    /** The scheduled tasks. Confined to the worker's thread. */
    private final class Timers implements Worker.Alarm {
        private final Queue<Timer> queue = new PriorityQueue<>(Comparator.comparingLong(Timer::dueNanos));

        @Override
        public boolean isSet() {
            return !queue.isEmpty();
        }

        @Override
        public long dueNanos() {
            return queue.element().dueNanos();
        }

        @Override
        public void fire(long nowNanos) {
            do {
                runSafely(queue.remove().task());
            } while (isSet() && nowNanos - dueNanos() >= 0 && hasTime(nowNanos));
        }
    }
}
