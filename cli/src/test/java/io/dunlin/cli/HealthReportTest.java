package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.reconcile.loops.EndpointReconciler;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

/** Tests that {@code status} and the metrics report the same list of problems. */
@Timeout(30)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class HealthReportTest {
    private record Result(int exitCode, String output) {}

    private final ReconcileLoop loop = new ReconcileLoop(Supervisor.standalone());
    private Path path;
    private OverlayNode node;
    private ControlServer server;

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        path = directory.resolve("own").resolve("n.sock");
        node = OverlayNode.start(
                NodeConfig.named("n").dataPath("127.0.214.1").underlayMtu(1500).socket(NodeConfig.SocketKind.PORTABLE));
        server = StandaloneControl.serve(node, loop, false, path);
    }

    @AfterEach
    void stop() throws IOException {
        server.close();
        loop.close();
        node.close();
    }

    private Result status(String flag) {
        var out = new StringWriter();
        int exitCode = new CommandLine(new StatusCommand())
                .setOut(new PrintWriter(out, true))
                .execute("--control", path.toString(), flag);
        return new Result(exitCode, out.toString());
    }

    private String metrics() {
        return new Exposition(node).text(TextFormat.PROMETHEUS);
    }

    @Test
    void checkExitsWithOneExactlyWhileThereIsAProblem() {
        var problems = new AtomicReference<>(List.of(new Problem(Problem.QUORUM, "swarm", "no quorum")));
        node.health().include(problems::getPlain);
        assertThat(status("--check").exitCode()).isOne();
        assertThat(status("--check").output()).endsWith(", 1 problem\n  swarm: no quorum\n");
        assertThat(status("--json").exitCode()).as("without --check").isZero();
        assertThat(status("--json").output()).contains("\"problems\"", "\"quorum\"");
        assertThat(metrics()).contains("\ndunlin_problems{kind=\"quorum\"} 1\n");

        problems.set(List.of());
        assertThat(status("--check").exitCode()).isZero();
        assertThat(status("--check").output()).endsWith(", everything is up\n");
        assertThat(metrics()).contains("\ndunlin_problems{kind=\"quorum\"} 0\n");
    }

    @Test
    void anEndpointThatIsNotUpIsAProblem() {
        EndpointSpec late = EndpointSpec.named("late").namespace("/run/netns/dunlin-none");
        loop.register(new EndpointReconciler(late, () -> () -> {}, _ -> {}), "endpoint late")
                .settled()
                .join();
        assertThat(status("--check").exitCode()).isOne();
        assertThat(status("--check").output()).contains("1 waiting\n  endpoint late: namespace");
    }

    @Test
    void aCheckThatThrowsDoesNotPassAsHealthy() {
        node.health().include(() -> {
            throw new IllegalStateException("broken check");
        });
        assertThat(status("--check").exitCode()).isOne();
        assertThat(status("--check").output()).contains("broken check");
    }
}
