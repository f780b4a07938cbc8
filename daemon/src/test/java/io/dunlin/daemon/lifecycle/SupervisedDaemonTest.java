package io.dunlin.daemon.lifecycle;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Loop;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.request.NodeRequests.GetStatus;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.config.NodePlan;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@Timeout(120)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class SupervisedDaemonTest {
    @TempDir
    Path directory;

    @Test
    void theDaemonsLoopsRecoverAndAFatalFailureReachesItsHandler() throws Exception {
        Path file = Files.writeString(
                directory.resolve("node.yaml"),
                "{node: host1, dataPath: {address: 127.0.247.9, mtu: 1500, socket: portable}}");
        Path control = directory.resolve("control").resolve("s");
        NodePlan plan = NodeFile.read(file, _ -> {
            throw new AssertionError("the file names no interface");
        });
        var fatal = new LinkedBlockingQueue<Problem>();
        try (var host = new NodeHost(
                "host1",
                Optional.of(() -> plan),
                UnaryOperator.identity(),
                directory.resolve("state"),
                control,
                false,
                _ -> {})) {
            host.onFatal(fatal::add);
            host.start(Optional.of(plan)).orElseThrow().awaitReady();
            OverlayNode node = host.running().orElseThrow();
            List<Loop> own = host.supervisor().loops();
            assertThat(node.supervisor().loops()).extracting(Loop::name).contains("control");

            own.forEach(loop -> loop.inject(new AssertionError("injected")));
            try (var client = ControlClient.connect(control)) {
                assertThat(client.send(new GetStatus())).isNotNull();
            }
            assertThat(fatal).isEmpty();

            node.supervisor().loops().forEach(loop -> loop.inject(new AssertionError("injected")));
            Problem problem = fatal.take();
            assertThat(problem.kind()).isEqualTo(Problem.FATAL);
            await(() -> node.health().problems().contains(problem));
        }
    }
}
