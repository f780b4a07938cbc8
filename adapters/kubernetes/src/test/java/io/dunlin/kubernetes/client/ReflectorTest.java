package io.dunlin.kubernetes.client;

import static io.dunlin.kubernetes.mock.Json.bookmark;
import static io.dunlin.kubernetes.mock.Json.error;
import static io.dunlin.kubernetes.mock.Json.event;
import static io.dunlin.kubernetes.mock.Json.list;
import static io.dunlin.kubernetes.mock.Json.page;
import static io.dunlin.kubernetes.mock.Json.service;
import static io.dunlin.kubernetes.mock.MockApiServer.TOKEN;
import static io.dunlin.kubernetes.mock.MockApiServer.broken;
import static io.dunlin.kubernetes.mock.MockApiServer.compressed;
import static io.dunlin.kubernetes.mock.MockApiServer.endless;
import static io.dunlin.kubernetes.mock.MockApiServer.ok;
import static io.dunlin.kubernetes.mock.MockApiServer.raw;
import static io.dunlin.kubernetes.mock.MockApiServer.status;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.ApiAccess;
import io.dunlin.kubernetes.mock.MockApiServer;
import io.dunlin.kubernetes.mock.MockApiServer.Answer;
import io.dunlin.kubernetes.objects.ApiObject;
import io.dunlin.kubernetes.objects.Resource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Runs a reflector step by step against a server on loopback. */
@Timeout(60)
class ReflectorTest {
    private static final Resource SERVICES = Resource.services("shop");
    private static final String A = service("a", "10.96.0.1");
    private static final String B = service("b", "10.96.0.2");
    private static final String FIRST_LIST = "limit=500&resourceVersion=0";
    private static final String LATER_LIST = "limit=500";
    private static final ApiClient.Timeouts PATIENT = new ApiClient.Timeouts(30_000, 30_000, 30_000);

    private final AtomicLong now = new AtomicLong();
    private final List<String> calls = new ArrayList<>();
    private MockApiServer server;
    private ApiAccess access;
    private Reflector reflector;

    @BeforeEach
    void start(@TempDir Path directory) throws Exception {
        server = new MockApiServer(directory);
        access = server.access();
        reflector = reflector(access.host(), access.port(), PATIENT);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
    }

    private Reflector reflector(String host, int port, ApiClient.Timeouts timeouts) {
        var client =
                new ApiClient(host, port, access.tokenFile(), new TlsSockets(access.caFile(), access.tls()), timeouts);
        return new Reflector(client, SERVICES, new RecordingStore(), now::get, new Random(1));
    }

    private long step(Answer... answers) {
        calls.clear();
        server.answer(SERVICES, answers);
        long pause = reflector.step().toMillis();
        assertThat(calls).noneMatch(call -> call.contains("secret"));
        return pause;
    }

    private String lastQuery() {
        return server.requests().getLast().query();
    }

    private void assertNextWatchesFrom(String version) {
        step(ok());
        assertThat(lastQuery())
                .matches("watch=true&allowWatchBookmarks=true&resourceVersion=" + version
                        + "&timeoutSeconds=[345]\\d\\d");
    }

    private void assertNextLists(String query) {
        step(ok(list("50")));
        assertThat(lastQuery()).isEqualTo(query);
    }

    @Test
    void itListsAllPagesAndWatchesFromTheirVersion() {
        assertThat(step(ok(page("5", "a+b/=", A)), compressed(list("5", B)))).isZero();

        assertThat(calls).containsExactly("begin", "list a", "list b", "finish");
        assertThat(server.requests())
                .extracting(MockApiServer.Request::query)
                .containsExactly(FIRST_LIST, "limit=500&continue=a%2Bb%2F%3D");
        assertNextWatchesFrom("5");
    }

    @Test
    void eventsAndBookmarksAdvanceTheVersion() {
        step(ok(list("5")));
        step(ok(event("ADDED", A), event("MODIFIED", B), event("DELETED", A)));
        assertThat(calls).containsExactly("watching", "put a", "put b", "remove a");
        assertNextWatchesFrom("7");

        step(ok(bookmark("9")));
        assertNextWatchesFrom("9");
    }

    @Test
    void aWatchThatBreaksInAnEventIsResumedBeforeIt() {
        step(ok(list("5")));
        step(broken(bookmark("6"), event("ADDED", A).replace("}]}}}", "")));
        assertThat(calls).containsExactly("watching", "watching");
        assertNextWatchesFrom("6");
    }

    @Test
    void aSilentWatchIsResumed() {
        reflector = reflector(access.host(), access.port(), new ApiClient.Timeouts(30_000, 30_000, 1));
        step(ok(list("5")));
        step(endless(new LinkedBlockingQueue<>()));
        assertThat(calls).containsExactly("watching");
        assertNextWatchesFrom("5");
    }

    @Test
    void anExpiredVersionLeadsToACurrentListSoon() {
        for (Answer gone : List.of(ok(error(410)), status(410))) {
            step(ok(list("5")));
            for (int i = 0; i < 4; i++) {
                step(status(503));
            }
            assertThat(step(gone)).isLessThan(Reflector.FIRST_BACKOFF.toMillis());
            assertThat(calls).isSubsetOf("watching");
        }
        assertNextLists(LATER_LIST);
    }

    @Test
    void versionsThatAlwaysExpireBackOff() {
        long pause = 0;
        for (int i = 0; i < 3; i++) {
            step(ok(list("5")));
            pause = step(status(410));
        }
        assertThat(pause).isGreaterThanOrEqualTo(2 * Reflector.FIRST_BACKOFF.toMillis());
        assertThat(calls).singleElement().asString().contains("keeps answering 410");
    }

    @Test
    void anExpiredPageRestartsTheList() {
        step(ok(page("5", "more", A)), status(410));
        assertThat(calls).doesNotContain("finish");
        assertNextLists(FIRST_LIST);
    }

    @Test
    void aVersionThatTheServerHasNotReachedLeadsToAList() {
        step(ok(list("5")));
        step(status(504));
        assertNextLists(LATER_LIST);
    }

    @Test
    void pausesGrowToTenSecondsUntilAWatchLasts() {
        step(ok(list("5")));
        for (long ceiling : new long[] {500, 1000, 2000, 4000, 8000, 10_000, 10_000}) {
            assertThat(step(ok())).isBetween(ceiling / 2, ceiling);
        }
        assertThat(step(ok(event("ADDED", A)))).isLessThan(500);
    }

    @Test
    void throttlingAddsTheRequestedPauseUpToAMinute() {
        assertThat(step(status(429, "Retry-After: 7\r\n"))).isBetween(7250L, 7500L);
        assertThat(calls.getLast()).contains("UNAVAILABLE", "(429)");
        assertThat(step(status(429, "Retry-After: 86400\r\n"))).isBetween(60_000L, 61_000L);
        assertThat(step(status(429, "Retry-After: soon\r\n"))).isLessThan(2000);
    }

    @Test
    void aRefusalNamesItsRemedyAndEndsOnlyWithAList() {
        step(ok(list("5")));
        step(status(401));
        assertThat(calls).singleElement().asString().contains("REFUSED", "refused the token in " + access.tokenFile());
        step(status(403));
        assertThat(calls).singleElement().asString().contains("REFUSED", "services in namespace shop", "Role");

        assertNextWatchesFrom("5");
        assertThat(calls).isEmpty();
        assertNextLists(LATER_LIST);
        assertNextWatchesFrom("50");
        assertThat(calls).containsExactly("watching");
    }

    @Test
    void theTokenIsReadForEachRequest() throws IOException {
        step(ok(list("5")));
        assertThat(server.requests().getLast().headers()).contains("Authorization: Bearer " + TOKEN);

        Files.writeString(access.tokenFile(), "rotated");
        step(ok());
        assertThat(server.requests().getLast().headers()).contains("Authorization: Bearer rotated");
    }

    @Test
    void aTokenWithALineBreakIsNotSent() throws IOException {
        Files.writeString(access.tokenFile(), TOKEN + "\r\nsecond line");
        step();
        assertThat(calls.getLast()).contains("cannot read a token");
        assertThat(server.requests()).isEmpty();
    }

    @Test
    void onlyTheCurrentCaIsTrusted() throws Exception {
        Files.writeString(access.caFile(), "");
        step();
        assertThat(calls.getLast()).contains("cannot read the cluster's CA");

        server.trust("other");
        step();
        assertThat(calls.getLast()).contains("is not trusted");
        assertThat(server.requests()).isEmpty();

        server.trust("server");
        assertNextLists(FIRST_LIST);
    }

    @Test
    void theCertificateMustNameTheHost() {
        reflector = reflector("localhost", access.port(), PATIENT);
        step();
        assertThat(calls.getLast()).contains("is not trusted", "localhost");
        assertThat(server.requests()).isEmpty();
    }

    @Test
    void aServerThatNeverAnswersIsUnreachable() throws IOException {
        try (var silent = new ServerSocket(0, 1, InetAddress.getByName(access.host()))) {
            reflector = reflector(access.host(), silent.getLocalPort(), new ApiClient.Timeouts(30_000, 1, 30_000));
            step();
        }
        assertThat(calls.getLast()).contains("UNAVAILABLE", "cannot reach the API server at 127.0.0.1:", "timed out");
    }

    @Test
    void aTruncatedOrMalformedListIsNotUsed() {
        step(broken(list("5", A).replaceFirst("]}$", "")));
        assertThat(calls)
                .doesNotContain("finish")
                .last()
                .asString()
                .contains("ended before the HTTP message was complete");

        for (Answer answer : List.of(ok("secret"), ok("{}"), ok(list("5", "{}")), raw(TOKEN + "\r\n\r\n"))) {
            step(answer);
            assertThat(calls).doesNotContain("finish").last().asString().contains("malformed", "expected");
        }
    }

    @Test
    void aMalformedEventLeadsToAList() {
        step(ok(list("5")));
        step(ok(event("RENAMED", A)));
        assertThat(calls.getLast()).contains("malformed");
        assertNextLists(LATER_LIST);
    }

    @Test
    void anExceededLimitPausesForAMinute() {
        assertThat(step(ok(list("5", service("a", "10.0.0.1','10.0.0.2','10.0.0.3")))))
                .isGreaterThan(60_000);
        assertThat(calls.getLast()).contains("TOO_LARGE", "more than 2 cluster IPs");
    }

    @Test
    void aProviderThatThrowsIsAFailure() {
        access = new ApiAccess(access.host(), access.port(), access.tokenFile(), access.caFile(), () -> {
            throw new IllegalStateException("no TLS");
        });
        reflector = reflector(access.host(), access.port(), PATIENT);
        step();
        assertThat(calls.getLast()).contains("IllegalStateException: no TLS");
    }

    /** Records its calls. Each {@link #put} takes as long as a healthy watch. */
    private final class RecordingStore implements Store {
        @Override
        public void beginList() {
            calls.add("begin");
        }

        @Override
        public void addToList(ApiObject object) {
            calls.add("list " + object.name());
        }

        @Override
        public void finishList() {
            calls.add("finish");
        }

        @Override
        public void watching() {
            calls.add("watching");
        }

        @Override
        public void put(ApiObject object) {
            now.addAndGet(Reflector.HEALTHY_WATCH.toNanos());
            calls.add("put " + object.name());
        }

        @Override
        public void remove(String name) {
            calls.add("remove " + name);
        }

        @Override
        public void failed(ApiFailure failure) {
            calls.add(failure.reason() + ": " + failure.getMessage());
        }
    }
}
