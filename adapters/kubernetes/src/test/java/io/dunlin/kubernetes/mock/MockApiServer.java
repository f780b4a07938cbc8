package io.dunlin.kubernetes.mock;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.dunlin.kubernetes.ApiAccess;
import io.dunlin.kubernetes.objects.Resource;
import java.io.BufferedReader;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Security;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.zip.GZIPOutputStream;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/**
 * Answers each request for a resource with the next scripted answer, and waits if there is none yet. Its key store has two
 * self-signed certificates for 127.0.0.1, {@code server} and {@code other}, which protect nothing.
 */
public final class MockApiServer implements AutoCloseable {
    public static final String TOKEN = "secret-token";

    private static final char[] PASSWORD = "test-only".toCharArray();
    private static final String CHUNKED = "HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n";

    /** Writes a response. The connection is closed afterwards. */
    @FunctionalInterface
    public interface Answer {
        void write(OutputStream out) throws IOException, InterruptedException;
    }

    /** A request's query, and all of its headers. */
    public record Request(String query, List<String> headers) {}

    private final Map<String, BlockingQueue<Answer>> answers = new ConcurrentHashMap<>();
    private final List<Request> requests = new CopyOnWriteArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final KeyStore keys = KeyStore.getInstance("PKCS12");
    private final ServerSocket listener;
    private final ApiAccess access;

    public MockApiServer(Path directory) throws IOException, GeneralSecurityException {
        try (InputStream in = MockApiServer.class.getResourceAsStream("test-only.p12")) {
            keys.load(in, PASSWORD);
        }
        var own = KeyStore.getInstance("PKCS12");
        own.load(null, null);
        own.setKeyEntry("server", keys.getKey("server", PASSWORD), PASSWORD, keys.getCertificateChain("server"));
        var managers = KeyManagerFactory.getInstance("SunX509");
        managers.init(own, PASSWORD);
        var context = SSLContext.getInstance("TLS");
        context.init(managers.getKeyManagers(), null, null);
        listener = context.getServerSocketFactory()
                .createServerSocket(0, 50, InetAddress.getByAddress(new byte[] {127, 0, 0, 1}));
        access = new ApiAccess(
                "127.0.0.1",
                listener.getLocalPort(),
                Files.writeString(directory.resolve("token"), TOKEN + "\n"),
                directory.resolve("ca.crt"),
                () -> Security.getProvider("SunJSSE"));
        trust("server");
        threads.execute(this::accept);
    }

    public ApiAccess access() {
        return access;
    }

    /** Writes one of the certificates to the CA file. */
    public void trust(String alias) throws IOException, GeneralSecurityException {
        String encoded = Base64.getMimeEncoder()
                .encodeToString(keys.getCertificate(alias).getEncoded());
        Files.writeString(access.caFile(), "-----BEGIN CERTIFICATE-----\n" + encoded + "\n-----END CERTIFICATE-----\n");
    }

    public void answer(Resource resource, Answer... next) {
        queue(resource.path()).addAll(List.of(next));
    }

    public List<Request> requests() {
        return requests;
    }

    public static Answer raw(String response) {
        return out -> out.write(response.getBytes(UTF_8));
    }

    /** Returns an error whose text repeats the token, as a careless proxy's might. */
    public static Answer status(int status, String... headers) {
        return raw("HTTP/1.1 " + status + " " + TOKEN + "\r\n" + String.join("", headers) + "Content-Length: "
                + TOKEN.length() + "\r\n\r\n" + TOKEN);
    }

    /** Returns a complete response with one chunk for each document. */
    public static Answer ok(String... documents) {
        return out -> {
            broken(documents).write(out);
            chunk(out, new byte[0]);
        };
    }

    /** Returns a response that lacks its last chunk. */
    public static Answer broken(String... documents) {
        return out -> {
            raw(CHUNKED + "\r\n").write(out);
            for (String document : documents) {
                chunk(out, (document + "\n").getBytes(UTF_8));
            }
        };
    }

    public static Answer compressed(String document) {
        return out -> {
            var bytes = new ByteArrayOutputStream();
            try (var gzip = new GZIPOutputStream(bytes)) {
                gzip.write(document.getBytes(UTF_8));
            }
            raw(CHUNKED + "Content-Encoding: gzip\r\n\r\n").write(out);
            chunk(out, bytes.toByteArray());
            chunk(out, new byte[0]);
        };
    }

    /** Returns a response that sends the events as they are queued, and never ends. */
    public static Answer endless(BlockingQueue<String> events) {
        return out -> {
            broken().write(out);
            while (true) {
                chunk(out, (events.take() + "\n").getBytes(UTF_8));
            }
        };
    }

    private static void chunk(OutputStream out, byte[] bytes) throws IOException {
        raw(out, Integer.toHexString(bytes.length) + "\r\n");
        out.write(bytes);
        raw(out, "\r\n");
    }

    private static void raw(OutputStream out, String text) throws IOException {
        out.write(text.getBytes(UTF_8));
    }

    private BlockingQueue<Answer> queue(String path) {
        return answers.computeIfAbsent(path, _ -> new LinkedBlockingQueue<>());
    }

    private void accept() {
        try {
            while (true) {
                Socket socket = listener.accept();
                threads.execute(() -> serve(socket));
            }
        } catch (IOException e) {
            // The test has closed the listener.
        }
    }

    private void serve(Socket socket) {
        try (socket) {
            socket.setTcpNoDelay(true);
            var in = new BufferedReader(new InputStreamReader(socket.getInputStream(), UTF_8));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            if (!head.isEmpty()) {
                String[] target = head.getFirst().split("[ ?]", -1);
                requests.add(new Request(target[2], head.subList(1, head.size())));
                queue(target[1]).take().write(socket.getOutputStream());
            }
        } catch (IOException | UncheckedIOException | InterruptedException e) {
            // The client has left, or the test has ended.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
        threads.shutdownNow();
    }
}
