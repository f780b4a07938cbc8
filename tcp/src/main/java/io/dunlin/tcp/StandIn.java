package io.dunlin.tcp;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Intercepts connection attempts to any address, as a transparent proxy does, and holds each until its owner accepts or
 * refuses it. Not thread-safe: confined to the thread that uses its {@link TcpStack}.
 */
final class StandIn {
    private final TcpStack stack;
    private final Consumer<TcpRequest> requests;
    private final Map<Ends, TcpRequest> waiting = new HashMap<>();

    /**
     * A placeholder listener, which every passive open requires. Its queue is discarded, because the owner already has
     * each connection.
     */
    private final TcpListener listener;

    StandIn(TcpStack stack, Consumer<TcpRequest> requests) {
        this.stack = stack;
        this.requests = requests;
        this.listener = new TcpListener(stack, null, 0, Integer.MAX_VALUE, this::passOver);
    }

    private void passOver() {
        var _ = listener.accept();
    }

    /** Processes a SYN that belongs to no connection. */
    void take(Ends ends, Segment syn) {
        TcpRequest before = waiting.get(ends);
        if (before == null) {
            var request = new TcpRequest(this, ends, syn);
            waiting.put(ends, request);
            requests.accept(request);
        } else {
            before.renew(syn);
        }
    }

    @Nullable
    TcpConnection accept(TcpRequest request, Runnable changed) {
        if (!forget(request)) {
            return null;
        }
        TcpConnection begun = stack.answer(request.ends(), listener, request.syn());
        begun.onChange(changed);
        return begun;
    }

    void refuse(TcpRequest request) {
        if (forget(request)) {
            stack.refuse(request.ends(), request.syn());
        }
    }

    /** Removes a request, and returns whether it was pending. */
    boolean forget(TcpRequest request) {
        return waiting.remove(request.ends(), request);
    }

    void close() {
        waiting.clear();
    }
}
