package io.dunlin.common.threads;

import java.io.Closeable;
import java.io.IOException;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The step that accepts a connection on a listener of the control plane. It is a {@link Loop} by itself if the listener
 * blocks, and otherwise the last part of a step that selects.
 *
 * <p>A failure, such as a lack of descriptors, goes to the supervisor, so the loop pauses while the clients wait in the
 * backlog. A connection that cannot be handed over is closed.
 *
 * @param <C> the type of the connections
 */
public final class AcceptLoop<C extends Closeable> implements Loop.Step {
    private final BooleanSupplier isOpen;
    private final Source<C> source;
    private final Handler<C> handler;

    /** A listener. */
    @FunctionalInterface
    public interface Source<C> {
        /** Returns the next connection, or null if the listener does not block and has none. */
        @Nullable
        C accept() throws IOException;
    }

    /** Serves connections. */
    @FunctionalInterface
    public interface Handler<C> {
        /** Takes ownership of a connection, unless it throws. It must not throw because of what a client does. */
        void admit(C connection) throws IOException, InterruptedException;
    }

    public AcceptLoop(BooleanSupplier isOpen, Source<C> source, Handler<C> handler) {
        this.isOpen = isOpen;
        this.source = source;
        this.handler = handler;
    }

    /** Accepts at most one connection. Returns false once the listener has been closed. */
    @Override
    public boolean run() throws IOException, InterruptedException {
        var _ = acceptOne();
        return isOpen.getAsBoolean();
    }

    /** Accepts at most one connection, and returns whether there was one. */
    public boolean acceptOne() throws IOException, InterruptedException {
        C connection;
        try {
            connection = source.accept();
        } catch (IOException e) {
            if (isOpen.getAsBoolean()) {
                throw e;
            }
            return false;
        }
        if (connection == null) {
            return false;
        }
        boolean isAdmitted = false;
        try {
            handler.admit(connection);
            isAdmitted = true;
        } finally {
            if (!isAdmitted) {
                connection.close();
            }
        }
        return true;
    }
}
