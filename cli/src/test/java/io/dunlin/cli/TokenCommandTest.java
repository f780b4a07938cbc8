package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.swarm.SwarmControl;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.reconcile.loops.ReconcileLoop;
import io.dunlin.swarm.SwarmConfig;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.SwarmNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.io.Writer;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the {@code token} commands against a manager on loopback. */
@Tag("slow")
@SuppressWarnings("NullAway.Init") // set before the first test
class TokenCommandTest {
    private static final String ADDRESS = "127.0.173.1";

    @TempDir
    static Path directory;

    private static SwarmNode manager;
    private static ReconcileLoop loop;
    private static ControlServer server;

    @BeforeAll
    static void start() throws IOException {
        NodeConfig node = NodeConfig.named("m1").dataPath(ADDRESS).underlayMtu(1500);
        manager =
                SwarmNode.init(SwarmConfig.of(node, directory.resolve("state")).listen(ADDRESS));
        manager.swarm().createNetwork(SwarmNetworkSpec.named("backend"));
        loop = new ReconcileLoop(Supervisor.standalone());
        var control = new SwarmControl(manager.swarm(), () -> true);
        server = StandaloneControl.serve(manager.overlay(), loop, false, Optional.of(control), directory.resolve("s"));
    }

    @AfterAll
    static void stop() throws IOException {
        server.close();
        loop.close();
        manager.close();
    }

    private static MemoryCommands.Result token(String line, Writer out) {
        var err = new StringWriter();
        String[] arguments = ("token " + line + " --control " + directory.resolve("s")).split(" ", -1);
        int code = Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments);
        return new MemoryCommands.Result(code, out.toString(), err.toString());
    }

    private static MemoryCommands.Result token(String line) {
        return token(line, new StringWriter());
    }

    @Test
    void aTokenIsPrintedOnceAndListedUntilItIsRemoved() {
        String secret = token("create --network backend --service api --label team=ci ci")
                .out()
                .strip();

        assertThat(secret).startsWith("SWMTKN-").doesNotContainAnyWhitespaces();
        assertThat(token("inspect ci").out()).contains("networks: backend", "services: api", "labels: team=ci");
        for (String line : new String[] {"ls", "ls --json", "inspect ci", "inspect --json ci", "rm ci"}) {
            assertThat(token(line).out()).as(line).contains("ci").doesNotContain(secret);
        }
        assertThat(token("ls").out()).doesNotContain("team=ci");
        assertThat(token("rm ci").code()).isNotZero();
    }

    @Test
    void aTokenThatCannotBeWrittenFailsTheCommand() throws IOException {
        Writer broken = Writer.nullWriter();
        broken.close();

        MemoryCommands.Result result = token("create --network backend lost", broken);

        assertThat(result.code()).isOne();
        assertThat(result.err()).contains("overlay-node token rm lost");
    }
}
