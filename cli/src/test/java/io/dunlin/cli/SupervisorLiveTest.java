package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.Program;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the node's sd_notify messages. socat stands in for systemd and listens on the notification socket. */
@Tag("slow")
class SupervisorLiveTest {
    @TempDir
    private Path directory;

    private final Deque<Process> processes = new ArrayDeque<>();

    @AfterEach
    void tearDown() throws InterruptedException {
        while (!processes.isEmpty()) {
            Process process = processes.pop();
            process.destroy();
            if (!process.waitFor(30, TimeUnit.SECONDS)) {
                process.destroyForcibly();
            }
        }
    }

    private Path start(String name, List<String> command) throws IOException {
        Path output = directory.resolve(name + ".out");
        // A process inherits ignored signals, so under nohup the node would never see SIGHUP. systemd resets them too.
        var withDefaultSignals = new ArrayList<>(List.of("env", "--default-signal=HUP"));
        withDefaultSignals.addAll(command);
        var builder =
                new ProcessBuilder(withDefaultSignals).redirectErrorStream(true).redirectOutput(output.toFile());
        builder.environment().put("NOTIFY_SOCKET", directory.resolve("notify").toString());
        builder.environment().put("XDG_RUNTIME_DIR", directory.toString());
        processes.push(builder.start());
        return output;
    }

    private static String text(Path file) {
        try {
            return Files.readString(file);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void awaitText(Path file, String text) {
        await(() -> text(file), () -> text(file).contains(text));
    }

    @Test
    void notifiesOfReadinessReloadAndShutdown() throws IOException {
        Assumptions.assumeTrue(Program.isInstalled("socat"), "needs socat: apt-get install socat");
        Path config = Files.writeString(directory.resolve("node.yaml"), "# nothing yet\n");
        Path notifications =
                start("systemd", List.of("socat", "-u", "UNIX-RECV:" + directory.resolve("notify"), "STDOUT"));
        await(() -> Files.exists(directory.resolve("notify")));

        Path said = start(
                "node",
                OwnProgram.command(
                        "run",
                        "--name",
                        "host1",
                        "--config",
                        config.toString(),
                        "--state",
                        directory.resolve("state") + ""));
        awaitText(notifications, "READY=1\n");
        assertThat(text(said)).contains("node host1 waits: no node runs here yet");
        assertThat(text(notifications)).contains("STATUS=node host1 waits: ").doesNotContain("RELOADING", "STOPPING");

        Program.run(
                        Duration.ofSeconds(10),
                        List.of("kill", "-HUP", processes.getFirst().pid() + ""))
                .orFail();
        awaitText(notifications, "RELOADING=1\nMONOTONIC_USEC=");
        await(
                () -> text(notifications),
                () -> text(notifications).lastIndexOf("READY=1\n")
                        > text(notifications).indexOf("RELOADING"));
        awaitText(said, "SIGHUP: nothing to reload: no node is running");

        processes.getFirst().destroy();
        awaitText(notifications, "STOPPING=1\n");
    }
}
