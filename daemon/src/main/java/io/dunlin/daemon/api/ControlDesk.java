package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.errors.BadInput;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The control socket of a process, which outlives the nodes that run in it one after the other. It is there once there is something to answer. Any thread. */
public final class ControlDesk implements AutoCloseable {
    private final Path path;
    private final List<Request> own;
    private volatile @Nullable ControlServer server; // written under this

    /**
     * Nothing listens before the first {@link #serve}.
     *
     * @param own what the process itself answers
     */
    public ControlDesk(Path path, List<Request> own) {
        this.path = path;
        this.own = List.copyOf(own);
    }

    public Path path() {
        return path;
    }

    /**
     * Answers these too, until {@link #rest}.
     *
     * @param requests in place of the process's own, where they have the same names; of two of one name the later counts
     * @throws io.dunlin.daemon.errors.BadInput a live node listens there, or something that is no socket is in the way
     */
    public synchronized void serve(List<Request> requests) throws IOException {
        var all = new ArrayList<>(own);
        all.addAll(requests);
        if (server == null) {
            server = ControlServer.start(all, path);
        } else {
            server.answer(all, "");
        }
    }

    /**
     * Answers only the process's own requests, while there is no node.
     *
     * @param why the answer to all others
     */
    public synchronized void rest(String why) throws IOException {
        if (server == null) {
            server = ControlServer.start(own, path);
        }
        server.answer(own, why);
    }

    /**
     * Answers a question that the program itself asks, for its own pages.
     *
     * @param question a request that changes nothing
     * @return what commands get as JSON
     * @throws io.dunlin.daemon.errors.BadInput nobody answers that now; the message says why
     */
    public Object ask(ObjectNode question) throws IOException {
        ControlServer now;
        synchronized (this) {
            now = server;
        }
        if (now == null) {
            throw new BadInput("the node is starting: ask again in a moment");
        }
        return now.ask(question);
    }

    /** Returns the internal errors that requests have met repeatedly and recently, one line each. */
    public List<String> troubles() {
        ControlServer now = server;
        return now == null ? List.of() : now.troubles();
    }

    @Override
    public synchronized void close() throws IOException {
        if (server != null) {
            server.close();
        }
    }
}
