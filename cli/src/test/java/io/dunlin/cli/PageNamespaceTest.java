package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web page of {@code run --ui} in Chromium. The node and the browser share a namespace without external
 * connectivity.
 */
@Timeout(180)
@Tag("slow")
class PageNamespaceTest {
    /** A valid namespace path that would run a script if it were interpreted as HTML. */
    private static final String MARKUP = "/run/netns/<img src=x onerror=document.title=1>";

    @BeforeEach
    void needsNamespaces() {
        Optional<String> obstacle = NamespaceLab.obstacle("chromium", "busybox");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
    }

    @Test
    void showsTheNodeAndEscapesMarkup(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("node.yaml"), """
                node: host1
                dataPath: {address: 203.0.113.1}
                control: %s
                ui: 127.0.0.1:8642
                names: {upstream: []}
                networks:
                  - name: backend
                    vni: 4096
                    subnets: [10.0.0.0/24]
                    endpoints:
                      - {name: web.1, addresses: [10.0.0.2], service: web}
                      - {name: web.2, addresses: [10.0.0.3], namespace: "%s"}
                    services: [{name: web, vips: [10.0.0.80], ports: [80]}]
                """.formatted(directory.resolve("control.sock"), MARKUP));
        try (var lab = new NamespaceLab(1500)) {
            lab.host("h1", "203.0.113.1/24");
            Process node = lab.start(
                    "h1", OwnProgram.command("run", "--config", file.toString()).toArray(String[]::new));
            await(() -> lab.run("h1", "curl", "-s", "http://localhost:8642/v1/status")
                    .output()
                    .contains("10.0.0.80"));
            var browser = new Browser(lab, "h1", directory.resolve("profile"), 1280, 900, "http://127.0.0.1:8642/");

            await(
                    () -> browser.evaluate("document.body.innerText"),
                    () -> browser.evaluate("document.getElementById('attention').textContent")
                            .contains(MARKUP));
            assertThat(browser.evaluate("document.querySelectorAll('main img').length"))
                    .isEqualTo("0");
            assertThat(browser.evaluate("document.title")).isEqualTo("host1 · Dunlin");
            assertThat(browser.evaluate("document.querySelector('.rows').textContent"))
                    .contains("web.1", "10.0.0.2", "web · healthy");

            browser.evaluate("document.getElementById('tab-services').click()");
            assertThat(browser.evaluate("document.querySelector('.rows').textContent"))
                    .contains("10.0.0.80", "1 of 1 healthy");
            browser.evaluate("(() => { const search = document.getElementById('search'); search.value = 'nobody';"
                    + " search.dispatchEvent(new Event('input')); })()");
            assertThat(browser.evaluate("document.querySelectorAll('.rows [role=row]').length"))
                    .isEqualTo("0");

            assertThat(browser.evaluate(
                            "fetch('http://127.0.0.1:8642/v1/status', {method: 'POST'}).then(it => it.status)"))
                    .isEqualTo("405");
            assertThat(browser.evaluate("document.documentElement.scrollWidth <= innerWidth"))
                    .isEqualTo("true");

            // a stopped process accepts connections but never responds, like a dead tunnel
            Program.run(Duration.ofSeconds(10), List.of("kill", "-STOP", node.pid() + ""))
                    .orFail();
            await(() -> browser.evaluate("document.getElementById('health').textContent")
                    .equals("The node is not responding"));
        }
    }

    @Test
    void showsEveryProblem(@TempDir Path directory) throws IOException {
        String endpoints = IntStream.range(2, 14)
                .mapToObj(
                        i -> "{name: e" + i + ", addresses: [10.0.0." + i + "], namespace: /run/netns/absent" + i + "}")
                .collect(Collectors.joining(", "));
        Path file = Files.writeString(
                directory.resolve("node.yaml"), """
                node: host1
                dataPath: {address: 203.0.113.1}
                control: %s
                ui: 127.0.0.1:8642
                names: {upstream: []}
                networks: [{name: backend, vni: 4096, subnets: [10.0.0.0/24], endpoints: [%s]}]
                """.formatted(directory.resolve("control.sock"), endpoints));
        try (var lab = new NamespaceLab(1500)) {
            lab.host("h1", "203.0.113.1/24");
            lab.start(
                    "h1", OwnProgram.command("run", "--config", file.toString()).toArray(String[]::new));
            await(() -> lab.run("h1", "curl", "-s", "http://localhost:8642/v1/status")
                    .output()
                    .contains("absent13"));
            var browser = new Browser(lab, "h1", directory.resolve("profile"), 1280, 900, "http://127.0.0.1:8642/");

            awaitText(browser, "#all-problems", "Show all 12 problems");
            browser.evaluate("document.getElementById('all-problems').click()");

            assertThat(browser.evaluate("(list => [list.children.length, list.scrollHeight - list.clientHeight])"
                            + "(document.getElementById('attention'))"))
                    .isEqualTo("12,0");
        }
    }

    @Test
    void showsASwarmWithoutArgumentsOrVariables(@TempDir Path directory) throws IOException {
        try (var lab = new NamespaceLab(1500)) {
            var manager = new Machine(lab, directory, 1);
            var worker = new Machine(lab, directory, 2);
            try {
                manager.start("--ui", "8642");
                worker.start("--ui", "8642");
                manager.command("swarm", "init");
                String token = manager.command("swarm", "join-token", "--quiet", "worker")
                        .strip();
                worker.command("swarm", "join", "--token", token, Machine.address(1));
                showsAFailedUpdate(lab, manager, directory);

                var browser =
                        new Browser(lab, "h2", directory.resolve("profile2"), 1280, 900, "http://127.0.0.1:8642/");
                awaitText(browser, "#swarm", "this node is a worker", "Only managers know");
                awaitText(browser, ".rows", "web", "*:8080->80/tcp");
                assertThat(browser.evaluate("document.querySelector('#lists').innerText"))
                        .doesNotContain("Replicas", "Task errors");
            } finally {
                manager.stop(); // Unlike a kill, this stops the node's tasks.
                worker.stop();
            }
        }
    }

    private static void showsAFailedUpdate(NamespaceLab lab, Machine manager, Path directory) {
        manager.command(
                "service create --name web --replicas 2 --publish 8080:80 --stop-grace-period 1s --env WORD=turnstone -- busybox httpd -f -r sandpiper"
                        .split(" "));
        var browser = new Browser(lab, "h1", directory.resolve("profile1"), 1280, 900, "http://127.0.0.1:8642/");
        awaitText(browser, "#managers", "h1", "192.168.39.1:2377", "leader");
        awaitText(browser, ".rows", "web", "busybox", "2/2", "*:8080->80/tcp");

        manager.command("service", "update", "--workdir", MARKUP, "web");
        awaitText(browser, "#updates", "web", "paused", "0 of 2 tasks");
        awaitText(browser, ".rows", "1/2");
        browser.evaluate("document.getElementById('tab-errors').click()");
        awaitText(browser, ".rows", "web.", "this host has no directory " + MARKUP);
        assertThat(browser.evaluate("document.querySelectorAll('main img').length"))
                .isEqualTo("0");
        manager.command(
                "service,create,--name,sick,--env,WORD=turnstone,--health-cmd,echo $WORD; false,--health-interval,1s,--health-retries,1,--,sleep,1000"
                        .split(","));
        awaitText(browser, ".rows", "sick.1", "unhealthy");
        await(() -> manager.command("service", "ps", "sick").contains("turnstone"));
        browser.evaluate("document.getElementById('tab-nodes').click()");
        awaitText(browser, ".rows", "manager, leader", "worker", "linux/", "direct", "\u202fms", "signed");

        for (String resource : List.of("overview", "status", "stats")) {
            assertThat(lab.run("h1", "curl", "-sf", "http://localhost:8642/v1/" + resource)
                            .orFail()
                            .output())
                    .doesNotContain("turnstone", "sandpiper");
        }
    }

    private static void awaitText(Browser browser, String selector, String... parts) {
        await(
                () -> List.of(parts) + " in " + browser.evaluate("document.body.textContent"),
                () -> Stream.of(parts)
                        .allMatch(
                                browser.evaluate("document.querySelector('" + selector + "').textContent")::contains));
    }
}
