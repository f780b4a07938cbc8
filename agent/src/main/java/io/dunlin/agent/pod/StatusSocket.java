package io.dunlin.agent.pod;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.common.log.PrintableText;
import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.reply.ExplainReply;
import io.dunlin.daemon.text.ExplainText;
import io.dunlin.daemon.text.JsonText;
import io.dunlin.node.Explanation;
import io.dunlin.node.diagnosis.explain.Target;
import io.dunlin.node.local.LocalServer;
import io.dunlin.node.local.SocketFile;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.SocketException;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Both ends of the Unix socket through which {@code status} and {@code explain} ask a pod's member. The request is the
 * byte of a {@link Form}, which for {@code explain} stands between another byte and the target. The response is a line that
 * says whether the pod or the call is healthy, and then the text to print.
 */
public final class StatusSocket {
    private static final String HEALTHY = "healthy";
    private static final byte EXPLAIN = 'E';
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_CLIENTS = 4;

    /** What a client wants to print. Its initial is the request. */
    public enum Form {
        TEXT,
        PROBLEMS,
        JSON;

        private byte request() {
            return (byte) name().charAt(0);
        }
    }

    /** The text to print, and whether the pod has no problems, or the target is reachable. */
    public record Reply(boolean isHealthy, List<String> lines) {}

    private StatusSocket() {}

    /** Returns the socket's path, given the pod's writable directory. */
    public static Path in(Path directory) {
        return directory.resolve("status.sock");
    }

    static LocalServer serve(Supervisor supervisor, Path socket, Supplier<PodStatus> status, PodExplainer explainer)
            throws IOException {
        var purpose = new SocketFile.Purpose("status socket", "the agent's volume", "another JVM");
        return LocalServer.start(
                        supervisor,
                        "dunlin-status",
                        socket,
                        purpose,
                        new SecureRandom(),
                        MAX_CLIENTS,
                        TIMEOUT,
                        (server, client) -> {
                            var in = new DataInputStream(Channels.newInputStream(client));
                            int request = server.withTimeout(client, in::read);
                            String reply = request == EXPLAIN
                                    ? explanation(
                                            server.withTimeout(client, in::read),
                                            explainer.explain(server.withTimeout(client, in::readUTF)))
                                    : status(request, status.get());
                            var _ = server.withTimeout(
                                    client, () -> client.write(ByteBuffer.wrap(reply.getBytes(UTF_8))));
                        })
                .answerWithoutThread();
    }

    private static String status(int form, PodStatus status) throws IOException {
        return reply(
                form,
                status.problems().isEmpty(),
                status,
                form == Form.PROBLEMS.request() ? status.health() : status.lines());
    }

    private static String explanation(int form, Explanation explanation) throws IOException {
        ExplainReply reply = ExplainReply.of(explanation);
        return reply(form, explanation.isReachable(), reply, ExplainText.lines(reply));
    }

    private static String reply(int form, boolean isHealthy, Object json, List<String> lines) throws IOException {
        String text = form == Form.JSON.request()
                ? JsonText.indented(json)
                : lines.stream().map(PrintableText::of).collect(Collectors.joining("\n"));
        return (isHealthy ? HEALTHY : "unhealthy") + "\n" + text;
    }

    public static Reply ask(Path socket, Form form) throws IOException {
        return send(socket, new byte[] {form.request()});
    }

    public static Reply explain(Path socket, Form form, Target target) throws IOException {
        var request = new ByteArrayOutputStream();
        request.write(new byte[] {EXPLAIN, form.request()});
        new DataOutputStream(request).writeUTF(target.toString());
        return send(socket, request.toByteArray());
    }

    private static Reply send(Path socket, byte[] request) throws IOException {
        try (var channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            channel.write(ByteBuffer.wrap(request));
            List<String> lines = new String(Channels.newInputStream(channel).readAllBytes(), UTF_8)
                    .lines()
                    .toList();
            if (lines.isEmpty()) {
                throw new IOException("the JVM closed " + socket + " without a reply");
            }
            return new Reply(lines.getFirst().equals(HEALTHY), lines.subList(1, lines.size()));
        } catch (SocketException e) {
            throw new IOException(whyNobodyAnswers(socket, e), e);
        }
    }

    private static String whyNobodyAnswers(Path socket, SocketException failure) {
        String causes = JvmRoster.open(socket.resolveSibling("")).others().stream()
                .flatMap(jvm -> switch (jvm.role()) {
                    case ASIDE -> Stream.of(jvm.detail());
                    case GUARD -> Stream.of("another JVM had port " + PairingPort.NUMBER + " first: restart the pod");
                    case CANDIDATE, MEMBER, VISITOR, CLAIMANT -> Stream.<String>empty();
                })
                .distinct()
                .collect(Collectors.joining("; "));
        return causes.isEmpty()
                ? "no JVM of this pod answers at " + socket + " (" + failure.getMessage()
                        + "): run this as the JVM's user,"
                        + " after it has used the network. If the agent has stepped aside, the container's log says why"
                : "this pod's traffic is not encrypted, because the agent has stepped aside: " + causes;
    }
}
