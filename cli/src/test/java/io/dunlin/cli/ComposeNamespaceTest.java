package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the Compose example of docs/swarm/docker.md on three {@linkplain DockerHost hosts}, and checks the output that
 * the page shows.
 */
@Tag("slow")
class ComposeNamespaceTest {
    private static final Path PAGE = Path.of("..", "docs", "swarm", "docker.md");
    private static final Pattern FILE = Pattern.compile("```yaml\n# compose.yaml\n(.*?)```", Pattern.DOTALL);
    private static final Pattern COMMAND =
            Pattern.compile("^ {4}host([123])\\$ docker compose (.*)$", Pattern.MULTILINE);
    private static final Pattern ANSWER = Pattern.compile("run visitor\n {4}(.*)\n");

    @Test
    void oneFileSpansThreeHosts(@TempDir Path directory) throws IOException {
        Optional<String> obstacle = DockerHost.obstacle("docker-compose", "dnsmasq");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
        String page = Files.readString(PAGE);
        Path file = Files.writeString(
                Files.createDirectory(directory.resolve("ducks")).resolve("compose.yaml"), first(FILE, page));
        var hosts = new ArrayList<DockerHost>();
        try (var lab = new NamespaceLab(1500)) {
            try {
                for (int i = 1; i <= 3; i++) {
                    hosts.add(new DockerHost(lab, directory, i));
                }
                hosts.getLast().useStubResolver();
                for (DockerHost host : hosts) {
                    host.startNode();
                    host.startDaemon();
                    host.importBusybox();
                }
                assertThat(runCommands(page, file, hosts)).isEqualTo(first(ANSWER, page));
            } finally {
                hosts.forEach(DockerHost::close);
            }
        }
    }

    private static String first(Pattern pattern, String page) {
        Matcher found = pattern.matcher(page);
        assertThat(found.find()).as(pattern.pattern()).isTrue();
        return found.group(1);
    }

    /**
     * Runs the page's commands and returns the last line of output. Each command is retried until it succeeds, because
     * services take a moment to start.
     */
    private static String runCommands(String page, Path file, List<DockerHost> hosts) {
        var last = new AtomicReference<Program.Result>();
        Matcher command = COMMAND.matcher(page);
        while (command.find()) {
            DockerHost host = hosts.get(Integer.parseInt(command.group(1)) - 1);
            String line = "docker-compose --no-ansi -f " + file + " "
                    + command.group(2).replace("run ", "run -T ");
            await(() -> line + ": " + last.get().output() + host.logTail(), () -> {
                last.set(host.run("sh", "-c", line + " 2>&1"));
                return last.get().status() == 0;
            });
        }
        List<String> lines = last.get().output().strip().lines().toList();
        return lines.getLast();
    }
}
