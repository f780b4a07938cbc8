package io.dunlin.engine.events;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.fixture.ApiFixture;
import io.dunlin.engine.fixture.Connection;
import io.dunlin.engine.host.EmbeddedHost;
import io.dunlin.engine.host.EngineHost;
import io.dunlin.swarm.Swarm;
import io.dunlin.swarm.SwarmEvent;
import io.dunlin.swarm.SwarmWatch;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class SwarmFollowerTest {
    private static final byte[] CONTENT = {1};

    private final ApiFixture api;
    private final AtomicInteger attempts = new AtomicInteger();

    /** Runs before each watch starts. */
    private volatile Runnable beforeWatch = () -> {};

    SwarmFollowerTest() throws IOException {
        api = ApiFixture.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    /** Serves the fixture's swarm, whose watches fail at the secret "fatal". */
    @SuppressWarnings("unchecked")
    private ApiClient serve() throws IOException {
        Swarm swarm = proxy(Swarm.class, (self, method, arguments) -> switch (method.getName()) {
            case "watch" -> watch((Consumer<SwarmEvent>) arguments[0]);
            case "equals" -> System.identityHashCode(self) == System.identityHashCode(arguments[0]);
            default -> method.invoke(api.swarm(), arguments);
        });
        var embedded = new EmbeddedHost(api.node(), null, api.log()::add);
        return api.serve(proxy(
                EngineHost.class,
                (_, method, arguments) ->
                        method.getName().equals("swarm") ? Optional.of(swarm) : method.invoke(embedded, arguments)));
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private SwarmWatch watch(Consumer<SwarmEvent> listener) {
        attempts.incrementAndGet();
        beforeWatch.run();
        return api.swarm().watch(event -> {
            if (event.name().equals("fatal")) {
                throw new IllegalStateException("the watch has failed");
            }
            listener.accept(event);
        });
    }

    private void assertThatAClientThatReconnectsMissesNothing(ApiClient client) throws IOException {
        try (Connection events = client.stream("/events")) {
            api.swarm().createSecret("next", CONTENT);
            assertThat(events.readJson().at("/Actor/Attributes/name").asText()).isEqualTo("next");
        }
    }

    @Tag("slow")
    @Test
    void aWatchThatCannotStartIsRetriedAndLoggedOnce() throws IOException {
        var mayStart = new Semaphore(0);
        beforeWatch = () -> {
            if (attempts.get() <= 2) {
                throw new IllegalStateException("not yet");
            }
            mayStart.acquireUninterruptibly();
        };
        ApiClient client = serve();
        await(() -> attempts.get() == 3);

        try (Connection inTheGap = client.stream("/events")) {
            mayStart.release();
            assertThatIOException().isThrownBy(inTheGap::readLine);
        }
        assertThatAClientThatReconnectsMissesNothing(client);
        assertThat(api.log()).singleElement().asString().contains("not yet");
    }

    @Test
    void clientsAreCutOffOnceTheFailedWatchHasBeenReplaced() throws IOException {
        ApiClient client = serve();
        var mayStart = new Semaphore(0);
        try (Connection before = client.stream("/events")) {
            await(() -> attempts.get() == 1);
            beforeWatch = mayStart::acquireUninterruptibly;
            api.swarm().createSecret("fatal", CONTENT);
            await(() -> attempts.get() == 2);

            try (Connection inTheGap = client.stream("/events")) {
                api.swarm().createSecret("missed", CONTENT);
                mayStart.release();
                assertThatIOException().isThrownBy(before::readLine);
                assertThatIOException().isThrownBy(inTheGap::readLine);
            }
        }
        assertThatAClientThatReconnectsMissesNothing(client);
    }
}
