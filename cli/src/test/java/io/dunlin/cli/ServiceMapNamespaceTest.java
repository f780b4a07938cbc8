package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the service map in Chromium, and {@code flows}, on a swarm of two nodes. With {@code -Ddunlin.screenshots=DIR},
 * it saves pictures of the page there; {@code service-map.png} is the one in {@code docs/images}.
 * <pre>
 *   outside → web → api → db (port 80 → 5432)      report → vault (denied)      probe scans db
 * </pre>
 */
@Timeout(240)
@Tag("slow")
class ServiceMapNamespaceTest {
    private static final String LOCK_DB = "overlay-node service update db --network shop --allow-from api:5432/tcp";

    /** Lists the texts that do not fit into their element or onto the screen. */
    private static final String CUT_TEXTS = "[...document.querySelectorAll('header *, main *')]"
            + ".filter(it => !it.closest('.hidden') && (it.getBoundingClientRect().right > innerWidth"
            + " || it instanceof HTMLElement && it.clientWidth > 0 && it.scrollWidth > it.clientWidth + 1))"
            + ".map(it => it.tagName + ' ' + it.textContent.slice(0, 40))";

    @TempDir
    Path directory;

    @Test
    void theSuggestedRulesAdmitTheCallersSeenAndNobodyElse() throws IOException {
        Browser.assumeAvailable();
        try (var lab = new NamespaceLab(1500)) {
            var manager = new Machine(lab, directory, 1);
            var worker = new Machine(lab, directory, 2);
            try {
                manager.start("--ui", "8642");
                worker.start();
                manager.command("swarm", "init");
                String token = manager.command("swarm", "join-token", "--quiet", "worker");
                worker.command("swarm", "join", "--token", token.strip(), Machine.address(1));
                deploy(manager);
                await(() -> isPublished(lab));
                Browser browser = new Browser(lab, "h1", directory).open("");
                showsTheCalls(browser);
                aFailedRequestRemovesNoProblem(browser);
                aWorkerLearnsOnlyItsOwnCalls(manager, worker);
                fitsOnAPhone(browser);
                locksTheServicesDown(lab, manager, browser);

                lab.ip("h2", "link", "set", NamespaceLab.UNDERLAY, "down");
                browser.awaitText("#calls-warnings", "the flows of node h2 are missing");
                lab.ip("h2", "link", "set", NamespaceLab.UNDERLAY, "up");
            } finally {
                manager.stop(); // Unlike a kill, this stops the node's tasks.
                worker.stop();
            }
        }
    }

    private void deploy(Machine manager) {
        manager.command("network", "create", "shop");
        create(manager, "db", "h2", "busybox httpd -p 9000; exec busybox httpd -f -p 5432", "--port", "80:5432");
        create(manager, "vault", "h1", "exec busybox httpd -f -p 8200", "--allow-from", "report:8000");
        create(manager, "api", "h1", "busybox httpd -p 8080; " + keepCalling("api", "db 80"));
        create(manager, "web", "h2", "busybox httpd -p 80; " + keepCalling("web", "api 8080"), "--publish", "8081:80");
        create(manager, "report", "h1", keepCalling("report", "vault 8200"));
        create(
                manager,
                "probe",
                "h1",
                "until busybox nslookup -type=a tasks.db.; do sleep 1; done; sleep 1;"
                        + " for port in $(seq 8980 9020); do busybox nc tasks.db $port </dev/null; done;"
                        + " until [ -e " + directory.resolve("intrude") + " ]; do sleep 1; done; "
                        + keepCalling("probe", "db 80"));
    }

    private static void create(Machine manager, String name, String node, String script, String... options) {
        String common = "service create -d --network shop --user root --stop-grace-period 1s --name " + name
                + " --constraint node.hostname==" + node;
        manager.command(Stream.of(List.of(common.split(" ", -1)), List.of(options), List.of("--", "sh", "-c", script))
                .flatMap(List::stream)
                .toArray(String[]::new));
    }

    /** Returns a script that creates the file with the client's name whenever it connects to the target. */
    private String keepCalling(String client, String target) {
        return "while :; do busybox nc " + target + " </dev/null && touch " + directory.resolve(client)
                + "; sleep 1; done";
    }

    private static boolean isPublished(NamespaceLab lab) {
        return lab.run("h2", "curl", "-si", "-m", "5", "http://" + Machine.address(1) + ":8081/")
                .output()
                .startsWith("HTTP/");
    }

    private static void showsTheCalls(Browser browser) throws IOException {
        browser.awaitText("#rules", LOCK_DB, "port scans of probe", "outside:80/tcp", "web:8080/tcp", "report:8000");
        browser.awaitText("#calls", "× 8200/tcp denied", "refuses all callers", "published ports");
        assertThat(browser.evaluate("[...document.querySelectorAll('.arrow')].map(it => it.ariaLabel).join(';')")
                        .split(";", -1))
                .contains("api to db: 5432/tcp allowed", "report to vault: 8200/tcp denied");
        assertThat(browser.evaluate("(({stroke, strokeDasharray}) => stroke + strokeDasharray)"
                        + "(getComputedStyle(document.querySelector('.arrow.refused')))"))
                .isEqualTo("rgb(192, 50, 43)7px, 4px");
        browser.awaitText("#attention", "service shop/vault", "refuses all its callers");
        // The table lists services only when the swarm's overview has arrived, which the page polls separately.
        browser.awaitTrue(
                "all('.rows .state.unhealthy').map(it => it.closest('[role=row]').firstChild.textContent).join() === 'vault'");
        browser.screenshot("#service-map", "service-map");
        browser.screenshot("body", "desktop");
    }

    private static void aFailedRequestRemovesNoProblem(Browser browser) {
        browser.block("*/service-map", "*/overview");
        browser.awaitText("#notice", "The service map was last updated", "The swarm state was last updated");
        assertThat(browser.evaluate("text('#attention, #nodes-ready')")).contains("refuses all its callers", "2 of 2");
        browser.block();
        browser.awaitTrue("one('#notice').hidden");
    }

    private static void aWorkerLearnsOnlyItsOwnCalls(Machine manager, Machine worker) {
        assertThat(manager.command("flows", "--all-nodes", "--service", "db", "--verdict", "allowed"))
                .containsPattern("shop +api\\.1\\S* \\(api\\) +db\\.1\\S* \\(db\\) +5432/tcp +allowed .* h2")
                .containsPattern("9000/tcp +allowed, scan");
        assertThat(worker.command("flows", "--all-nodes"))
                .containsPattern("\\(web\\) .*\\(api\\) +8080/tcp +allowed .* h1")
                .doesNotContain("vault");
        assertThat(worker.command("flows", "--suggest-rules")).contains("ask a manager");
    }

    private static void fitsOnAPhone(Browser browser) throws IOException {
        browser.resize(360, 740);
        for (String tab : List.of("nodes", "endpoints", "networks", "calls", "services")) {
            browser.click("#tab-" + tab);
            assertThat(browser.evaluate(CUT_TEXTS)).as(tab).isEmpty();
        }
        browser.screenshot("body", "phone");
    }

    private void locksTheServicesDown(NamespaceLab lab, Machine manager, Browser browser) throws IOException {
        List<String> commands = browser.evaluate("[...document.querySelectorAll('#rules code')]"
                        + ".map(it => it.textContent).filter(Boolean).join('\\n')")
                .lines()
                .toList();
        assertThat(commands).hasSize(4).contains(LOCK_DB);
        assertThat(manager.command("flows", "--suggest-rules").lines())
                .filteredOn(line -> !line.isEmpty() && !line.startsWith("#"))
                .containsExactlyInAnyOrderElementsOf(commands);

        // The rules of db are set last, so the worker has all its rules once it refuses the intruder.
        Stream.concat(commands.stream().filter(each -> !each.equals(LOCK_DB)), Stream.of(LOCK_DB))
                .forEach(each ->
                        manager.command(each.replace("overlay-node ", "").split(" ", -1)));
        Files.createFile(directory.resolve("intrude"));
        browser.awaitText("#calls", "× 5432/tcp denied", "refuses some callers");

        for (String client : List.of("api", "web", "report")) {
            Files.deleteIfExists(directory.resolve(client));
            await(() -> client + " cannot connect", () -> Files.exists(directory.resolve(client)));
        }
        assertThat(isPublished(lab)).isTrue();
        browser.awaitTrue("!text('body').includes('refuses all')");
    }
}
