package io.dunlin.engine.server;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.engine.fixture.ApiClient;
import io.dunlin.engine.http.Router;
import io.dunlin.engine.proxy.HostEngine;
import io.dunlin.node.background.Limits;
import io.dunlin.node.local.LocalServer;
import io.dunlin.node.local.SocketFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;

/** A server with only the routes that a test adds, and a client for it. */
final class TestServer extends ApiClient implements AutoCloseable {
    private final Router router = new Router();
    private final List<String> log = new CopyOnWriteArrayList<>();
    final AtomicLong clock = new AtomicLong();
    final Limits limits = new Limits(clock::get);
    private final HostEngine engine;
    private final ApiServer server;
    private final LocalServer listener;

    TestServer(Path directory) throws IOException {
        super(directory.resolve("api.sock"));
        engine = new HostEngine(() -> Optional.of(engineSocket()), socket());
        server = new ApiServer(router, engine, log::add, () -> Optional.of(limits));
        var purpose = new SocketFile.Purpose("test socket", "", "");
        listener = LocalServer.start(
                Supervisor.standalone(),
                "test",
                socket(),
                purpose,
                new Random(),
                ApiServer.MAX_CONNECTIONS,
                Duration.ofHours(1),
                server);
    }

    Router router() {
        return router;
    }

    List<String> log() {
        return log;
    }

    HostEngine engine() {
        return engine;
    }

    Path engineSocket() {
        return socket().resolveSibling("engine.sock");
    }

    @Override
    public void close() throws IOException {
        listener.close();
        server.close();
    }
}
