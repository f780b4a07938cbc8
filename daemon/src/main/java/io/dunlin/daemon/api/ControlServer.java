package io.dunlin.daemon.api;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.core.JsonLocation;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.daemon.errors.OneLine;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.node.local.LineChannel;
import io.dunlin.node.local.LineTooLongException;
import io.dunlin.node.local.LocalServer;
import io.dunlin.node.local.SocketFile;
import io.dunlin.node.local.SocketTakenException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Hands what commands ask of a running node to the {@link Request} of that name. One connection, one request:
 *
 * <pre>{@code
 * {"ask":"trace","packets":10}    → the lines of the request's answer
 * anything else                   → {"error":"…"}
 * }</pre>
 *
 * <p>The same by HTTP: {@link HttpFraming}. Every failure is answered with an error line. A connection passes these stages:
 *
 * <ol>
 *   <li>It waits in the kernel's backlog until fewer than {@link #MOST_CONNECTIONS} are being served.
 *   <li>Its request is read. A client that stalls here gives way to waiting ones.
 *   <li>It waits for a place in its {@link Lane}. Queries have their own, so that {@code status} answers while changes wait for a quorum.
 *   <li>The request is executed and answered.
 * </ol>
 */
public final class ControlServer implements AutoCloseable {
    static final int LONGEST_REQUEST = 1 << 16;

    /** Each holds at most one request and its headers while it waits. */
    static final int MOST_CONNECTIONS = 128;

    /** Few, because the answer to a query can have megabytes. */
    static final int MAX_QUERIES = 8;

    static final int MAX_CHANGES = 32;

    /** A stream may never end, so a further one is refused rather than queued. */
    static final int MAX_STREAMS = 32;

    private static final String TOO_LARGE = "the request is too large: the maximum is " + LONGEST_REQUEST
            + " bytes. Pass large settings to tasks in files or secrets";

    /** For the request to arrive, and for each line of the answer to be taken. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final SocketFile.Purpose PURPOSE = new SocketFile.Purpose(
            "control socket", "\"control\" in the node's file, or XDG_RUNTIME_DIR", "another name or \"control\" path");

    private final Lane queries = new Lane(MAX_QUERIES);
    private final Lane changes = new Lane(MAX_CHANGES);
    private final Lane streams = new Lane(MAX_STREAMS);
    private final ErrorLog errors = new ErrorLog("control socket");
    private volatile Map<String, Request> requests = Map.of();
    private volatile String idle = "";
    private @Nullable LocalServer server;

    private ControlServer(List<Request> requests) {
        answer(requests, "");
    }

    /**
     * Listens at {@code path}; the socket of a node that died there is replaced.
     *
     * @param requests all that it answers, in the order in which they are shown to those who sent something else
     * @throws BadInput a live node listens there, or something that is no socket is in the way
     */
    public static ControlServer start(List<Request> requests, Path path) throws IOException {
        return start(requests, path, PATIENCE);
    }

    static ControlServer start(List<Request> requests, Path path, Duration patience) throws IOException {
        var control = new ControlServer(requests);
        try {
            control.server = LocalServer.start(
                    "control", path, PURPOSE, new SecureRandom(), MOST_CONNECTIONS, patience, control::serve);
            return control;
        } catch (SocketTakenException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }

    /**
     * Answers these from now on, and no others.
     *
     * @param requests of two of one name the later counts
     * @param whatElse the answer to every other request; empty: the list of requests
     */
    void answer(List<Request> requests, String whatElse) {
        var byName = new LinkedHashMap<String, Request>();
        requests.forEach(request -> byName.put(request.name(), request));
        this.requests = byName;
        this.idle = whatElse;
    }

    /**
     * Answers a question that the program itself asks, for its own pages.
     *
     * @return what commands get as JSON
     * @throws BadInput nobody answers that now
     */
    Object ask(ObjectNode question) throws IOException {
        Request asked = requests.get(question.path("ask").asText());
        if (asked == null || !asked.isQuestion()) {
            throw new BadInput(idle.isEmpty() ? "a request is " + forms() : idle);
        }
        var sent = new ArrayList<Object>();
        asked.answer(question).sendTo(new Request.Client() {
            @Override
            public void send(Object value) {
                sent.add(value);
            }

            @Override
            public void awaitItsEnd() {}
        });
        return sent.getFirst();
    }

    /** Returns the internal errors that requests have met repeatedly and recently, one line each. */
    List<String> troubles() {
        return errors.current().entrySet().stream()
                .map(error -> error.getKey() + ": " + error.getValue())
                .toList();
    }

    private void serve(LocalServer server, SocketChannel connection) throws IOException {
        try (var lines = new LineChannel(connection, LONGEST_REQUEST)) {
            var client = new Connected(server, connection, lines);
            String name = "reading a control request";
            try {
                Optional<JsonNode> request = client.read();
                if (request.isPresent()) {
                    Request asked = requests.get(request.get().path("ask").asText());
                    if (asked == null) {
                        client.refuse(Framing.Status.UNKNOWN, idle.isEmpty() ? "a request is " + forms() : idle);
                        return;
                    }
                    name = "control request " + asked.name();
                    dispatch(client, asked, request.get());
                }
            } catch (BadInput | IllegalArgumentException e) {
                client.refuse(Framing.Status.REFUSED, OneLine.of(e));
            } catch (IOException e) {
                client.refuse(Framing.Status.FAILED, OneLine.of(e)); // fails in turn if the client is gone
            } catch (RuntimeException | VirtualMachineError e) {
                errors.record(name, e);
                client.refuse(
                        Framing.Status.FAILED, "internal error (see the node's log): " + OneLine.of(e.toString()));
            }
        }
    }

    private void dispatch(Connected client, Request asked, JsonNode request) throws IOException {
        if (!asked.isQuestion() && !client.speech.mayChange()) {
            throw new BadInput(asked.name() + " may change something: ask with POST");
        }
        Lane lane = asked.isStream() ? streams : asked.isQuestion() ? queries : changes;
        if (!asked.isStream()) {
            lane.enter(client.server, client.connection);
        } else if (!lane.tryEnter(client.connection)) {
            client.refuse(
                    Framing.Status.BUSY,
                    MAX_STREAMS + " commands such as trace and forward are running already: stop one of them");
            return;
        }
        try {
            // The node may have been replaced while the request waited.
            requests.getOrDefault(asked.name(), asked).answer(request).sendTo(client);
        } finally {
            lane.leave(client.connection);
        }
    }

    private String forms() {
        var forms = requests.values().stream().map(Request::form).toList();
        int last = forms.size() - 1;
        return String.join(", ", forms.subList(0, last)) + " or " + forms.get(last);
    }

    private static final class Connected implements Request.Client {
        private final LocalServer server;
        private final SocketChannel connection;
        private final LineChannel lines;
        private Framing speech = Framing.LINES;
        private boolean hasBegun;

        Connected(LocalServer server, SocketChannel connection, LineChannel lines) {
            this.server = server;
            this.connection = connection;
            this.lines = lines;
        }

        /** Returns the request; empty if the client sent none, or one that has been refused for its size. */
        Optional<JsonNode> read() throws IOException {
            try {
                Optional<String> first = server.within(connection, lines::read);
                if (first.isEmpty()) {
                    return Optional.empty();
                }
                speech = Framing.of(first.get());
                return Optional.of(server.within(connection, () -> speech.request(first.get(), lines)));
            } catch (JacksonException e) {
                throw new BadInput("not JSON: " + describe(e), e);
            } catch (LineTooLongException e) {
                refuse(Framing.Status.REFUSED, TOO_LARGE);
                connection.shutdownOutput();
                return server.within(connection, () -> {
                    lines.drain();
                    return Optional.empty();
                });
            }
        }

        /** The parser's own message quotes the text that it stopped at, which may be a password. */
        private static String describe(JacksonException failure) {
            String message = String.valueOf(failure.getOriginalMessage());
            JsonLocation at = failure.getLocation();
            return at == null || message.startsWith("Duplicate field")
                    ? message
                    : "syntax error near line " + at.getLineNr() + ", column " + at.getColumnNr();
        }

        @Override
        public void send(Object value) throws IOException {
            send(Framing.Status.DONE, speech.line(value));
        }

        void refuse(Framing.Status status, String reason) throws IOException {
            send(status, error(reason));
        }

        private void send(Framing.Status status, String line) throws IOException {
            String head = hasBegun ? "" : speech.head(status);
            hasBegun = true;
            server.within(connection, () -> write(lines, head + line));
        }

        @Override
        public void awaitItsEnd() {
            try {
                // Nothing more is to come, so whatever read returns with means the end.
                connection.read(ByteBuffer.allocate(1));
            } catch (IOException e) {
                // The client is gone as well.
            }
        }
    }

    private static String error(String reason) {
        return JsonNodeFactory.instance.objectNode().put("error", reason).toString();
    }

    private static boolean write(LineChannel lines, String text) throws IOException {
        lines.write(text);
        return true;
    }

    @Override
    public void close() throws IOException {
        if (server != null) {
            server.close();
        }
    }
}
