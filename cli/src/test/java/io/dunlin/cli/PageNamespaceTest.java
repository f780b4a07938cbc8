package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The short test of the web page in Chromium, which every CI run includes. */
@Timeout(180)
@Tag("slow")
class PageNamespaceTest {
    /** Starts a node without a swarm on the host h1, with one network that has these further keys. */
    static Process startNode(NamespaceLab lab, Path directory, String network) throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), """
                node: host1
                dataPath: {address: 203.0.113.1}
                control: %s
                ui: 127.0.0.1:8642
                names: {upstream: []}
                networks: [{name: backend, vni: 4096, subnets: [10.0.0.0/24], %s}]
                """.formatted(directory.resolve("control.sock"), network));
        return lab.start(
                "h1", OwnProgram.command("run", "--config", file.toString()).toArray(String[]::new));
    }

    @Test
    void aPausedNodeIsNotShownAsHealthy(@TempDir Path directory) throws IOException {
        Browser.assumeAvailable();
        try (var lab = new NamespaceLab(1500)) {
            lab.host("h1", "203.0.113.1/24");
            Process node = startNode(lab, directory, "endpoints: [{name: web.1, addresses: [10.0.0.2]}]");
            Browser browser = new Browser(lab, "h1", directory).open("");
            browser.awaitText("#health, #attention, .rows", "Healthy", "No problems", "10.0.0.2");

            signal(node, "-STOP"); // It then accepts connections but never responds, like a dead tunnel.
            browser.awaitText("#health", "The node is not responding");
            browser.press("/web");
            browser.resize(1100, 900);

            assertThat(browser.evaluate("document.body.innerText"))
                    .contains("The node is not responding", "10.0.0.2")
                    .containsPattern("last updated \\d\\d s ago")
                    .doesNotContain("Healthy", "No problems");
            browser.screenshot("body", "paused");

            signal(node, "-CONT");
            browser.awaitTrue("text('#health') === 'Healthy' && one('#notice').hidden");
        }
    }

    private static void signal(Process process, String signal) {
        Program.run(NamespaceLab.SHORT, List.of("kill", signal, String.valueOf(process.pid())))
                .orFail();
    }
}
