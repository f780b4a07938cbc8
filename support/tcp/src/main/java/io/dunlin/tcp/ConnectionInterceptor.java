package io.dunlin.tcp;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts connection attempts to any address, as a transparent proxy does. The reply to each SYN is deferred until
 * the application accepts or refuses the connection. Not thread-safe: confined to the thread that uses its
 * {@link TcpStack}.
 */
final class ConnectionInterceptor {
    private final TcpStack stack;
    private final Consumer<TcpRequest> requests;
    private final Map<FourTuple, TcpRequest> pending = new HashMap<>();

    /**
     * A placeholder listener, needed because a passive open always requires one. Its accept queue is drained and
     * ignored, because the application receives each connection from {@link TcpRequest#accept}.
     */
    private final TcpListener listener;

    ConnectionInterceptor(TcpStack stack, Consumer<TcpRequest> requests) {
        this.stack = stack;
        this.requests = requests;
        this.listener = new TcpListener(stack, null, 0, Integer.MAX_VALUE, this::discardAccepted);
    }

    private void discardAccepted() {
        var _ = listener.accept();
    }

    /** Processes a SYN that does not match an existing connection. */
    void onSyn(FourTuple tuple, Segment syn) {
        TcpRequest before = pending.get(tuple);
        if (before == null) {
            var request = new TcpRequest(this, tuple, syn);
            pending.put(tuple, request);
            requests.accept(request);
        } else {
            before.updateSyn(syn);
        }
    }

    @Nullable
    TcpConnection accept(TcpRequest request, Runnable onChange) {
        if (!remove(request)) {
            return null;
        }
        TcpConnection connection = stack.acceptSyn(request.tuple(), listener, request.syn());
        connection.onChange(onChange);
        return connection;
    }

    void refuse(TcpRequest request) {
        if (remove(request)) {
            stack.refuse(request.tuple(), request.syn());
        }
    }

    /** Removes a connection request, and returns whether it was still pending. */
    boolean remove(TcpRequest request) {
        return pending.remove(request.tuple(), request);
    }

    void close() {
        pending.clear();
    }
}
