package io.dunlin.cli.control;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.cli.outcome.BadInput;
import io.dunlin.node.local.LineChannel;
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
 * <p>The same by HTTP: {@link HttpSpeech}.
 */
public final class ControlServer implements AutoCloseable {
    static final int LONGEST_REQUEST = 1 << 16;
    static final int MOST_CONNECTIONS = 16;

    /** For the request to arrive, and for each line of the answer to be taken. */
    static final Duration PATIENCE = Duration.ofSeconds(5);

    private static final SocketFile.Purpose PURPOSE = new SocketFile.Purpose(
            "control socket", "\"control\" in the node's file, or XDG_RUNTIME_DIR", "another name or \"control\" path");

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

    private void serve(LocalServer server, SocketChannel connection) throws IOException {
        try (var lines = new LineChannel(connection, LONGEST_REQUEST)) {
            Optional<String> request;
            try {
                request = server.within(connection, lines::read);
            } catch (IOException e) {
                if (connection.isOpen()) {
                    String reason = e.getMessage() == null ? "unreadable request" : e.getMessage();
                    server.within(connection, () -> write(lines, error(reason)));
                }
                return;
            }
            if (request.isPresent()) {
                answer(server, connection, lines, request.get());
            }
        }
    }

    private void answer(LocalServer server, SocketChannel connection, LineChannel lines, String line)
            throws IOException {
        var client = new Connected(server, connection, lines, Speech.of(line));
        JsonNode request;
        try {
            request = server.within(connection, () -> client.speech.request(line, lines));
        } catch (JacksonException e) {
            client.refuse(Speech.Status.REFUSED, "not JSON: " + e.getOriginalMessage());
            return;
        } catch (BadInput e) {
            client.refuse(Speech.Status.REFUSED, String.valueOf(e.getMessage()));
            return;
        }
        var asked = requests.get(request.path("ask").asText());
        if (asked == null) {
            client.refuse(Speech.Status.UNKNOWN, idle.isEmpty() ? "a request is " + forms() : idle);
            return;
        }
        if (!asked.isQuestion() && !client.speech.mayChange()) {
            client.refuse(Speech.Status.REFUSED, asked.name() + " may change something: ask with POST");
            return;
        }
        Request.Answer answer;
        try {
            answer = asked.answer(request);
        } catch (BadInput e) {
            client.refuse(Speech.Status.REFUSED, String.valueOf(e.getMessage()));
            return;
        } catch (IOException e) {
            client.refuse(Speech.Status.FAILED, String.valueOf(e.getMessage()));
            return;
        }
        answer.sendTo(client);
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
        private final Speech speech;
        private boolean hasBegun;

        Connected(LocalServer server, SocketChannel connection, LineChannel lines, Speech speech) {
            this.server = server;
            this.connection = connection;
            this.lines = lines;
            this.speech = speech;
        }

        @Override
        public void send(Object value) throws IOException {
            send(Speech.Status.DONE, speech.line(value));
        }

        void refuse(Speech.Status status, String reason) throws IOException {
            send(status, error(reason));
        }

        private void send(Speech.Status status, String line) throws IOException {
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
