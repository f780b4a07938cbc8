package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import mockwebserver3.Dispatcher;
import mockwebserver3.MockResponse;
import mockwebserver3.MockWebServer;
import mockwebserver3.RecordedRequest;
import okhttp3.OkHttpClient;
import okhttp3.Request;
import okhttp3.Response;
import okio.Buffer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests OkHttp's client and server over an endpoint's sockets, against nginx, curl and wrk in w2 of {@link SocketsLab}.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init") // set before the first test
@Tag("slow")
class HttpSocketsNamespaceTest {
    private static final int LARGE = LongTests.either(50, 1000) * 1_000_000;
    private static final String SERVED = "http://10.0.0.2:80/";

    @TempDir
    private Path directory;

    private SocketsLab lab;

    @BeforeAll
    void start() throws IOException {
        Hosts.assumePossible("nginx", "curl", "wrk");
        lab = new SocketsLab(false);
    }

    @AfterAll
    void tearDown() throws IOException {
        if (lab != null) {
            lab.close();
        }
    }

    /** Writes a file of random bytes and returns its SHA-256 hash. */
    private static String write(Path file) throws IOException {
        MessageDigest digest = EchoedBytes.sha256();
        var piece = new byte[1_000_000];
        var random = new Random(3);
        try (var output = Files.newOutputStream(file)) {
            for (int written = 0; written < LARGE; written += piece.length) {
                random.nextBytes(piece);
                digest.update(piece);
                output.write(piece);
            }
        }
        return HexFormat.of().formatHex(digest.digest());
    }

    @Test
    void aClientKeepsItsConnectionToNginx() throws Exception {
        Nginx.start(lab.lab(), directory, "w2");
        String hash = write(directory.resolve("nginx-w2").resolve("large"));
        SocketsNamespaceTest.dial(
                        lab.app().socketFactory(),
                        lab.workload().spec().addresses().getFirst(),
                        Nginx.HTTP)
                .close();
        var client = new OkHttpClient.Builder()
                .socketFactory(lab.app().socketFactory())
                .dns(name -> List.of(lab.app().socketHost().resolve(name)))
                .build();
        try {
            for (int i = 0; i < 500; i++) {
                try (Response response = get(client, "")) {
                    assertThat(response.body().string()).isEqualTo("w2");
                }
            }
            MessageDigest digest = EchoedBytes.sha256();
            try (Response response = get(client, "files/large")) {
                var piece = new byte[1 << 16];
                var body = response.body().byteStream();
                for (int read = body.read(piece); read >= 0; read = body.read(piece)) {
                    digest.update(piece, 0, read);
                }
            }
            assertThat(HexFormat.of().formatHex(digest.digest())).isEqualTo(hash);
            assertThat(client.connectionPool().connectionCount()).isEqualTo(1);
        } finally {
            client.connectionPool().evictAll();
            client.dispatcher().executorService().shutdown();
        }
    }

    private static Response get(OkHttpClient client, String path) throws IOException {
        return client.newCall(new Request.Builder()
                        .url("http://w2:" + Nginx.HTTP + "/" + path)
                        .build())
                .execute();
    }

    @Test
    void aServerAnswersWrkAndCurl() throws Exception {
        var body = new byte[10_000_000];
        new Random(4).nextBytes(body);
        String hash = HexFormat.of().formatHex(EchoedBytes.sha256().digest(body));
        try (var server = new MockWebServer()) {
            server.setServerSocketFactory(lab.app().serverSocketFactory());
            server.setDispatcher(new Dispatcher() {
                @Override
                public MockResponse dispatch(RecordedRequest request) {
                    var answer = new MockResponse.Builder();
                    return (request.getTarget().equals("/large")
                                    ? answer.body(new Buffer().write(body))
                                    : answer.body("hello"))
                            .build();
                }
            });
            server.start(InetAddress.getByAddress(new byte[4]), 80);
            for (boolean isKeptAlive : new boolean[] {true, false}) {
                Wrk.Result result =
                        Wrk.start(lab.lab(), "w2", SERVED, 2, isKeptAlive).await();
                assertThat(result.failed()).as(result.output()).isZero();
                assertThat(result.requests()).as(result.output()).isGreaterThan(100);
            }
            String download = "curl -sS --fail " + SERVED + "large | sha256sum";
            assertThat(lab.lab().run("w2", "bash", "-c", download).orFail().output())
                    .startsWith(hash);
        }
    }
}
