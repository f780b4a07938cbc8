package io.dunlin.cli;

import static io.dunlin.cli.PageOfNodeNamespaceTest.MARKUP;
import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the web page in Chromium on one swarm, with the manager h1 and the worker h2. The tests that disturb a node run last.
 * <pre>
 *   backend:   client (h1) → api (h2), store (5 replicas on h2)
 *   backend2:  batch (h2) → api (h2)
 * </pre>
 */
@Timeout(240)
@Tag("slow")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PageOfSwarmNamespaceTest {
    private static final String SERVE = "exec busybox httpd -f -p 80";
    private static final String CALL_API = "while :; do busybox nc api 80 </dev/null; sleep 1; done";

    /** Lists the cells that are cut off, off the screen, or neither under their heading nor labeled with it. */
    private static final String UNREADABLE_CELLS = """
            all('.rows [role=row]').flatMap(row => [...row.children].filter((cell, i) => {
              const [box, heading] = [cell.getBoundingClientRect(), all('[role=columnheader]')[i]];
              const isLabeled = i === 0 || getComputedStyle(cell, '::before').content === `"${heading.textContent}"`;
              return cell.textContent && (cell.scrollWidth > cell.clientWidth + 1 || box.right > innerWidth
                  || !isLabeled && box.left !== heading.getBoundingClientRect().left);
            })).map(cell => cell.textContent)""";

    private Path directory;
    private NamespaceLab lab;
    private Machine manager;
    private Machine worker;
    private Browser browser;

    @BeforeAll
    void startSwarm(@TempDir Path temporary) throws IOException {
        Browser.assumeAvailable();
        directory = temporary;
        lab = new NamespaceLab(1500);
        manager = new Machine(lab, directory, 1);
        worker = new Machine(lab, directory, 2);
        manager.start("--ui", "8642");
        worker.start("--ui", "8642");
        run("swarm init");
        worker.command(
                "swarm",
                "join",
                "--token",
                run("swarm join-token --quiet worker").strip(),
                Machine.address(1));
        run("network create backend");
        run("network create backend2");
        create("backend api h2 --publish 8080:80", SERVE);
        create("backend store h2 --replicas 5", SERVE);
        create(
                "backend client h1",
                "(" + waitFor("call") + "; for i in $(seq 9); do busybox nc store 81 </dev/null; done; touch "
                        + directory.resolve("called") + ") & " + CALL_API);
        create("backend2 api h2", SERVE);
        create("backend2 batch h2", CALL_API);
        browser = new Browser(lab, "h1", directory).open("?list=calls");
        browser.awaitTrue(
                "rows().filter(row => /^(client|batch)\\|api\\|.*allowed/.test(row)).length === 2 && text('#health') === 'Healthy'");
    }

    @AfterAll
    void stopSwarm() {
        if (lab != null) {
            Stream.of(manager, worker)
                    .filter(Objects::nonNull)
                    .forEach(Machine::stop); // Unlike a kill, this stops the node's tasks.
            lab.close();
        }
    }

    private String run(String command) {
        return manager.command(command.replace("overlay-node ", "").split(" ", -1));
    }

    /** Creates a service that is described as {@code NETWORK NAME NODE [OPTION...]}. */
    private void create(String service, String script) {
        String command = service.replaceFirst(
                "(\\S+) (\\S+) (\\S+)",
                "service create -d --user root --stop-grace-period 1s --network $1 --name $2 --constraint node.hostname==$3");
        manager.command(Stream.concat(Stream.of(command.split(" ", -1)), Stream.of("--", "sh", "-c", script))
                .toArray(String[]::new));
    }

    @Test
    void aFailedServiceThatIsNotRestartedNeedsAttentionAndASuccessfulOneDoesNot() {
        create("backend2 done h2 --restart-condition none", "exit 0");
        create("backend2 dead h2 --restart-condition none", "exit 1");
        browser.open("");
        browser.awaitText("#attention", "service backend2/dead", "0 of 1 replicas are running", "exit code was 1");

        run("service rm dead");
        browser.awaitText("#health", "Healthy");
        run("service rm done");
    }

    private String waitFor(String file) {
        return "until rm " + directory.resolve(file) + " 2>/dev/null; do sleep 0.2; done";
    }

    private void awaitRow(String pattern) {
        browser.awaitTrue("rows().some(row => /" + pattern.replace("|", "\\|").replace("/", "\\/") + "/.test(row))");
    }

    @Test
    void aManagerShowsTheNetworksThatItHasNotJoined() {
        assertThat(run("status")).doesNotContain("backend2");

        browser.open("?list=endpoints");
        awaitRow("^batch.1.*|backend2|h2|10[.].*|batch|");
        browser.click("#tab-networks");
        awaitRow("^backend2|.*|encrypted|2|");
        assertThat(browser.evaluate("text('#partial')")).isEmpty();
        browser.click("#tab-nodes");
        browser.awaitText(".rows", "manager, leader", "worker", "linux/", "direct", "\u202fms", "signed");
        browser.awaitText("#managers", "h1", "192.168.39.1:2377", "leader");
    }

    @Test
    void aWorkerSaysThatItsViewIsPartial() throws IOException {
        Browser other = new Browser(lab, "h2", directory).open("?list=errors");

        other.awaitText(
                "#swarm, #partial",
                "this node is a worker",
                "Only managers know",
                "Partial view",
                "A manager shows the whole swarm");
        other.awaitText(".rows, #calls-warnings, #health", "*:8080->80/tcp", "ask a manager", "Healthy");
        assertThat(other.evaluate("one('#lists').innerText")).doesNotContain("Replicas", "Task errors");
        other.screenshot("body", "worker");
    }

    @Test
    void filtersFollowRelationsAndAreInTheUrl() {
        browser.open("").awaitText("#calls, #legend", "batch", "backend2");

        browser.click(".host[aria-label^=h1]");
        assertThat(browser.evaluate("[location.search, names()]")).isEqualTo("?node=h1,client");
        browser.click("#tab-calls");
        assertThat(browser.evaluate("[...new Set(names())]")).isEqualTo("client");

        browser.evaluate("all('#legend button').find(it => it.textContent === 'backend').focus()");
        browser.press(Browser.ENTER);
        assertThat(browser.evaluate("location.search")).isEqualTo("?network=backend&list=calls");
        browser.evaluate("history.back()");
        browser.awaitText("#selected", "Node h1");

        browser.open("?network=backend").awaitText("#calls, .rows", "client", "5/5");
        assertThat(browser.evaluate("names()")).isEqualTo("api,client,store");
        assertThat(browser.evaluate("text('#service-map')")).doesNotContain("backend2", "batch");
    }

    @Test
    void theFocusStaysOnWhatSetsAFilter() {
        browser.open("").awaitText("#calls", "batch", "client");
        String box = "all('.box').find(it => it.textContent.startsWith('client '))";

        browser.evaluate(box + ".focus()");
        for (String query : List.of("?service=backend%2Fclient", "")) {
            browser.press(Browser.ENTER);
            assertThat(browser.evaluate("[location.search, document.activeElement === " + box + "]"))
                    .isEqualTo(query + ",true");
        }
        browser.press(Browser.ENTER);
        browser.click("#selected");
        assertThat(browser.evaluate("[location.search, document.activeElement.id]"))
                .isEqualTo(",search");
    }

    @Test
    void nineCallsToAClosedPortOfFiveReplicasAreNineUnansweredCalls() throws IOException {
        browser.open("").awaitText(".rows", "5 of 5 healthy");
        Files.createFile(directory.resolve("call"));
        await(() -> Files.exists(directory.resolve("called")));

        browser.click("#tab-calls");
        awaitRow("^client|store|backend|81/tcp|no answer|.*|0|9|0|0$");
        List<String> counts = run("flows --all-nodes --service store")
                .lines()
                .skip(1)
                .map(line -> line.split(" {2,}", -1)[5])
                .toList();
        assertThat(counts).hasSize(5).allMatch(count -> count.contains("redispatched"));
        assertThat(counts.stream()
                        .mapToInt(count -> Integer.parseInt(count.split(" ", -1)[0]))
                        .sum())
                .isEqualTo(9);
    }

    @Test
    void aTaskThatKeepsFailingNeedsAttentionAlsoWhileItRuns() throws IOException {
        create("backend2 store h2", waitFor("fail") + "; exit 3");
        browser.open("?list=errors&network=backend2");

        Files.createFile(directory.resolve("fail"));
        awaitRow("^store.1|backend2|h2|running|.*|1|restarted; last failure: ended with exit code 3");
        browser.awaitText("#attention", "service backend2/store", "failed in the last five minutes", "exit code 3");

        Files.createFile(directory.resolve("fail"));
        awaitRow("^store.1|backend2|h2|running|.*|2|.*exit code 3");
        browser.awaitText("#attention", "service backend2/store", "crash loop", "exit code 3", "Show the task errors");

        // The network backend has a service of this name too.
        String command = copy("#attention");
        assertThat(run(command)).contains("exit code 3");
        assertThat(run("status")).contains('"' + command + '"');
        run("service rm store --network backend2");
        browser.awaitText("#health", "Healthy");
    }

    @Test
    void theSuggestedRulesOfAServiceWorkIfAnotherHasItsName() {
        browser.open("?service=backend2/api").awaitText("#rules", "--allow-from");

        run(copy("#rules"));

        browser.awaitText("#rules", "In backend2, allows batch:80/tcp");
        browser.open("?service=backend/api").awaitText("#rules", "In backend, allows everyone");
    }

    /** Copies the first command in an element with the keyboard alone, and returns what can then be pasted. */
    private String copy(String selector) {
        browser.press("/");
        for (int tabs = 0;
                browser.evaluate("document.activeElement.matches('" + selector + " .command button')")
                        .equals("false");
                tabs++) {
            assertThat(tabs).as("presses of Tab").isLessThan(30);
            browser.press(Browser.TAB);
        }
        browser.press(Browser.ENTER + "/" + Browser.CONTROL + "v");
        String pasted = browser.evaluate("one('#search').value");
        browser.evaluate("(one('#search').value = '', one('#search').dispatchEvent(new Event('input')))");
        return pasted;
    }

    @Test
    void longNamesDifferTablesAreReadableAndARemovedServiceIsMarked() throws IOException {
        List<String> names =
                List.of("payments-gateway-europe-primary-reader", "payments-gateway-america-primary-reader");
        names.forEach(name -> create("backend " + name + " h2", CALL_API));
        browser.open("").awaitText("#calls .name", "-europe-", "-america");

        for (int width : List.of(800, 950, 1100, 1400)) {
            browser.resize(width, 900);
            for (String list : List.of("nodes", "endpoints", "networks", "calls", "services")) {
                browser.click("#tab-" + list);
                assertThat(browser.evaluate(UNREADABLE_CELLS))
                        .as("%s at %d pixels", list, width)
                        .isEmpty();
                browser.screenshot(list.equals("services") ? "body" : "#lists", list + "-" + width);
            }
        }
        assertThat(browser.evaluate("names()")).contains(names);

        names.forEach(name -> run("service rm " + name));
        browser.click("#tab-calls");
        browser.awaitText(".rows, .box.removed .detail", names.getFirst() + " (removed)", "removed\nremoved");
    }

    @Test
    void aFailedUpdateIsShownAsTextWithoutArgumentsOrVariables() throws IOException {
        run(
                "service create -d --network backend2 --name web --constraint node.hostname==h2 --replicas 2 --stop-grace-period 1s --env WORD=turnstone -- busybox httpd -f -r sandpiper");
        browser.open("?service=backend2/web").awaitText(".rows", "busybox", "2/2");

        manager.command("service", "update", "--detach", "--workdir", MARKUP, "web");
        browser.awaitText("#updates, .rows", "paused", "0 of 2 tasks", "1/2");
        browser.click("#tab-errors");
        browser.awaitText(".rows", "web.", "this host has no directory " + MARKUP);
        assertThat(browser.evaluate("all('main img').length")).isEqualTo("0");

        manager.command(
                "service,create,-d,--network,backend2,--name,sick,--constraint,node.hostname==h2,--env,WORD=turnstone,--health-cmd,echo $WORD; false,--health-interval,1s,--health-retries,1,--,sleep,1000"
                        .split(",", -1));
        browser.open("?list=errors").awaitText(".rows", "sick.1", "unhealthy");
        await(() -> run("service ps sick").contains("turnstone"));
        for (String resource : List.of("overview", "status", "stats")) {
            assertThat(browser.evaluate("fetch('v1/" + resource + "').then(it => it.text())"))
                    .startsWith("{")
                    .doesNotContain("turnstone", "sandpiper");
        }
        browser.screenshot("body", "errors");
        run("service rm web sick");
        browser.awaitText("#health", "Healthy");
    }

    @Test
    @Order(Order.DEFAULT + 1)
    void aServiceWithoutABackendOrAReportDoesNotRefuseItsCallers() throws IOException {
        browser.open("?service=backend/api");
        run("service scale -d api=0 --network backend");
        browser.awaitText("#calls", "? 80/tcp no backend");
        assertThat(browser.evaluate("document.body.innerText")).doesNotContain("refuses");

        run("service scale -d api=1 --network backend");
        browser.awaitText(".rows", "1 of 1 healthy");
        lab.ip("h2", "link", "set", NamespaceLab.UNDERLAY, "down");
        try {
            browser.awaitText("#rules .state", "incomplete");
            assertThat(browser.evaluate("document.body.innerText"))
                    .doesNotContain("refuses", "--allow-from", "Healthy");
            browser.screenshot("body", "incomplete");
        } finally {
            lab.ip("h2", "link", "set", NamespaceLab.UNDERLAY, "up");
        }
        browser.awaitText("#health", "Healthy");
    }

    private static String keepCalling(String... targets) {
        return "while :; do for to in " + String.join(" ", targets)
                + "; do busybox nc -w 1 $to 80 </dev/null; done; sleep 1; done";
    }

    /** Runs a check while the worker is cut off, and the page knows that its flows are missing. */
    private void withoutTheWorker(Runnable check) {
        lab.ip("h2", "link", "set", NamespaceLab.UNDERLAY, "down");
        try {
            browser.awaitText("#calls-warnings", "the flows of node h2 are missing");
            check.run();
        } finally {
            lab.ip("h2", "link", "set", NamespaceLab.UNDERLAY, "up");
        }
        browser.awaitTrue("text('#calls-warnings') === ''");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void theOldCallsOfARemovedServiceDoNotHideThatAllCallersAreRefused() {
        create("backend shop h2", SERVE);
        create("backend former h2", keepCalling("shop"));
        create("backend current h2", keepCalling("shop"));
        browser.open("?service=backend/shop").awaitText("#rules", "--allow-from current:80/tcp,former:80/tcp");

        run("service rm former");
        run("service update shop --detach --allow-from former");

        browser.awaitText("#attention", "service backend/shop", "it refuses all its callers");
        assertThat(run("flows --suggest-rules --service shop --json")).contains("refusing-all");
        run("service rm shop current");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void theSuggestedRulesLeaveOutARemovedCaller() {
        create("backend safe h2 --allow-from nobody", SERVE);
        create("backend thief h2", keepCalling("safe"));
        create("backend owner h2", keepCalling("safe"));
        browser.open("?service=backend/safe").awaitText("#rules", "owner:80/tcp,thief:80/tcp");

        run("service rm thief");

        browser.awaitText(".box.removed", "thief");
        assertThat(browser.evaluate("text('#rules code')")).endsWith(" owner:80/tcp");
        assertThat(run("flows --suggest-rules --service safe")).doesNotContain("thief:80");
        run("service rm safe owner");
    }

    @Test
    @Order(Order.DEFAULT + 2)
    void aRemovedServiceInTwoNetworksHasOneBox() {
        create("backend left h2", SERVE);
        create("backend2 right h2", SERVE);
        create("backend bridge h2 --network backend2", keepCalling("left", "right"));
        browser.open("?q=bridge").awaitText("#calls .name", "left", "right");

        run("service rm bridge left right");

        browser.awaitTrue("all('.box').every(it => it.matches('.removed'))");
        assertThat(browser.evaluate("text('#calls .name')").lines())
                .containsExactlyInAnyOrder("bridge", "left", "right");
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void theCallsToANodeThatHasNotReportedAreNeitherPassedNorRefused() {
        create("backend till h2", SERVE);
        create("backend clerk h1", keepCalling("till"));
        browser.open("?service=backend/till&list=calls");
        awaitRow("^clerk|till|backend|80/tcp|allowed|");
        run("service update till --detach --allow-from nobody");
        awaitRow("^clerk|till|backend|80/tcp|denied|");

        withoutTheWorker(() -> assertThat(browser.evaluate(
                        "['Passed', 'Refused', 'Unknown'].map(title => text(`.rows [data-title=${title}]`))"))
                .matches("0,0,[1-9]\\d*"));
        run("service rm till clerk");
    }

    @Test
    @Order(Order.DEFAULT + 3)
    void aNodeThatABackendHasLeftDoesNotMakeItsServiceIncomplete() {
        create("backend nomad h2", SERVE);
        browser.open("?service=backend/nomad&list=endpoints");
        awaitRow("^nomad.*|h2|.*healthy");
        run("service update nomad --detach=false --constraint-rm node.hostname==h2 --constraint-add node.hostname==h1");
        awaitRow("^nomad.*|h1|.*healthy");

        withoutTheWorker(
                () -> assertThat(browser.evaluate("text('#rules .state')")).isEqualTo("no rules"));
        run("service rm nomad");
    }

    @Test
    @Order(Order.DEFAULT + 4)
    void aLostQuorumAndARestartKeepTheLastKnownState() throws IOException {
        run("node promote h2");
        browser.open("?list=networks").awaitText("#manager-count, .rows", "2 of 2 reachable", "backend2");

        worker.stop();
        browser.awaitText("#attention", "no quorum: 2 of 2 managers are needed");
        assertThat(browser.evaluate("names()")).contains("backend2");
        browser.screenshot("body", "quorum");

        manager.stop();
        browser.awaitText(
                "#health, #notice, #attention, .rows", "not responding", "last updated", "no quorum", "backend2");

        manager.start("--ui", "8642");
        worker.start("--ui", "8642");
        browser.awaitTrue(
                "one('#notice').hidden && !text('#attention').includes('quorum') && text('#nodes-ready') === '2 of 2'");
        assertThat(browser.evaluate("names()")).contains("backend2");
    }
}
