package io.dunlin.cluster.manager;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits a node's concurrent RPCs. Each needs a connection, and a TLS handshake costs a manager far more than an RPC.
 * Without a limit, thousands of tasks that start together would each open a connection to request an address.
 * Thread-safe.
 */
final class CallLimiter {
    static final int MAX_CALLS = 2;

    private final Semaphore permits = new Semaphore(MAX_CALLS, true);
    private final AtomicLong responses = new AtomicLong();
    private volatile String lastFailure = "";

    interface Call<T> {
        T run() throws IOException;
    }

    /**
     * Runs a call once it is its turn. It waits for as long as the calls ahead of it succeed.
     *
     * @throws IOException if the call fails, or if none of those ahead has succeeded within the timeout
     */
    <T> T run(Duration timeout, Call<T> call) throws IOException {
        acquire(timeout);
        try {
            T response = call.run();
            responses.incrementAndGet();
            lastFailure = "";
            return response;
        } catch (IOException e) {
            lastFailure = ": " + e.getMessage();
            throw e;
        } finally {
            permits.release();
        }
    }

    private void acquire(Duration timeout) throws IOException {
        try {
            long before;
            do {
                before = responses.get();
                if (permits.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)) {
                    return;
                }
            } while (responses.get() != before);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
        throw new IOException("the managers have not completed this node's earlier requests" + lastFailure);
    }
}
