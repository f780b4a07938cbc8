package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.daemon.api.reply.ReplyJson;
import io.dunlin.daemon.api.reply.ServiceMapReply;
import io.dunlin.daemon.api.reply.ServiceMapReply.Call;
import io.dunlin.daemon.api.reply.ServiceMapReply.Party;
import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The short tests of the web page in Chromium, which every CI run includes. They share one node without a swarm, and
 * those that need a swarm's data give the page prepared replies.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Timeout(180)
@Tag("slow")
class PageNamespaceTest {
    private static final String JSON = "application/json";

    /** Lists the labels of the service map that overlap another label or a box, or leave the drawing. */
    private static final String UNREADABLE_LABELS = """
            all('#calls .label').filter(label => {
              const [own, frame] = [label, one('#calls')].map(it => it.getBoundingClientRect());
              return own.left < frame.left - 1 || own.right > frame.right + 1 || all('#calls .label, #calls .box rect')
                  .filter(it => it !== label).map(it => it.getBoundingClientRect())
                  .some(it => it.left < own.right && own.left < it.right && it.top < own.bottom && own.top < it.bottom);
            }).map(label => label.textContent)""";

    /** By how many pixels the header covers the element that has the focus. */
    private static final String COVERED_FOCUS = """
            document.activeElement.closest('main') ? Math.max(0, Math.round(
                one('header').getBoundingClientRect().bottom - document.activeElement.getBoundingClientRect().top)) : 0""";

    private NamespaceLab lab;
    private Process node;
    private Browser browser;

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

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        Browser.assumeAvailable();
        lab = new NamespaceLab(1500);
        lab.host("h1", "203.0.113.1/24");
        node = startNode(
                lab,
                directory,
                "services: [{name: web, vips: [10.0.0.80]}], endpoints: [{name: web.1, addresses: [10.0.0.2], service: web}]");
        browser = new Browser(lab, "h1", directory);
    }

    @AfterAll
    void stop() {
        if (lab != null) {
            lab.close();
        }
    }

    private void open(String query, int width, int height) {
        browser.resize(width, height);
        browser.open(query);
    }

    /** Opens the page of a manager whose services, all on host2, make eight calls. */
    private void openSwarm(String query, int width, int height, Map<?, ?>... errors) throws IOException {
        List<String> services = Stream.of("admin", "api", "batch", "db", "report", "vault")
                .map(name -> """
                        {"network": "backend", "name": "%s", "networks": ["backend"], "nodes": ["host2"], "vips": [],
                         "replicas": {"mode": "replicated", "desired": 1, "running": 1, "completed": null}}""".formatted(name))
                .toList();
        String overview = """
                {"role": "manager", "error": "", "networks": [], "services": %s, "errors": %s, "omittedErrors": 0, "nodes": [
                 {"id": "a", "name": "host1", "status": "ready", "managerStatus": "leader", "address": "203.0.113.1:2377"},
                 {"id": "b", "name": "host2", "status": "ready", "managerStatus": "reachable", "address": "203.0.113.2:2377"}]}
                """.formatted(services, json(errors));
        List<Call> calls = List.of(
                call("admin", "db", 5432, "denied"),
                call("admin", "vault", 8200, "port-not-offered"),
                call("api", "db", 5432, "allowed"),
                call("api", "vault", 8200, "denied"),
                call("batch", "db", 5433, "port-not-offered"),
                call("batch", "vault", 8200, "no-backend"),
                call("report", "db", 5432, "no-answer"),
                call("report", "vault", 8201, "port-not-offered"));
        open(query, width, height);
        browser.reply("overview", 200, JSON, overview);
        browser.reply("service-map", 200, JSON, json(new ServiceMapReply(List.of(), calls, List.of(), "", 2)));
        browser.awaitTrue("all('.arrow').length > 0 && text('#nodes-ready') === '2 of 2'");
    }

    private static Call call(String from, String to, int port, String verdict) {
        return new Call(
                new Party("backend", "service", from, false),
                new Party("backend", "service", to, false),
                "tcp",
                port,
                verdict,
                verdict.equals("denied") || verdict.equals("port-not-offered"),
                1,
                1,
                1,
                0,
                Instant.now().toString(),
                List.of("backend"),
                List.of("host2"));
    }

    private static String json(Object value) throws IOException {
        return ReplyJson.MAPPER.writeValueAsString(value);
    }

    @Test
    void aPausedNodeIsNotShownAsHealthyAndLeavesAGapInTheChart() throws IOException {
        String spans = "(one('#traffic .sent').getAttribute('d') ?? '').split('M').slice(1)"
                + ".map(span => span.split('L').map(parseFloat))";
        open("", 1400, 900);
        browser.awaitText("#health, #attention, .rows", "Healthy", "No problems", "10.0.0.2");
        browser.awaitTrue(spans + "[0]?.length > 4");

        signal(node, "-STOP"); // It then accepts connections but never responds, like a dead tunnel.
        try {
            browser.awaitText("#health", "The node is not responding");
            browser.press("/web");
            browser.resize(1100, 900);

            assertThat(browser.evaluate("document.body.innerText"))
                    .contains("The node is not responding", "10.0.0.2")
                    .containsPattern("last updated \\d\\d s ago")
                    .doesNotContain("Healthy", "No problems");
            browser.screenshot("body", "paused");
        } finally {
            signal(node, "-CONT");
        }
        browser.awaitTrue("text('#health') === 'Healthy' && one('#notice').hidden");

        // A second is three units wide, and the node has paused for at least ten.
        browser.awaitTrue(spans + ".some((span, i, every) => i > 0 && span[0] - every[i - 1].at(-1) >= 30)");
        browser.screenshot(".side", "gap");
    }

    @Test
    void theErrorPageOfAProxyIsShownAsItsStatusCode() {
        open("", 1400, 900);
        browser.reply("status", 502, "text/html", "<html><h1>Bad Gateway</h1><hr>nginx</html>");
        browser.awaitText("#notice", "The node status");
        assertThat(browser.evaluate("text('#health.bad')")).isEqualTo("HTTP status 502");
        assertThat(browser.evaluate("document.body.innerText")).doesNotContain("nginx");

        browser.reply("status", 503, "text/plain; charset=utf-8", "too many requests\n");
        browser.awaitText("#health", "HTTP status 503: too many requests");
        browser.reply("status", 200, "text/html", "<html>Sign in</html>");
        browser.awaitText("#health", "The response is not JSON");
    }

    @Test
    void noColumnCountsOnlyThisNodesConnections() {
        open("?list=services", 1400, 900);
        browser.awaitText(".rows", "10.0.0.80");

        assertThat(browser.evaluate("text('.head')")).contains("Backends").doesNotContain("Connections");
    }

    @Test
    void theProblemOfAFailingTaskQuotesAndLinksItsError() throws IOException {
        String cause = "this host has no directory " + PageOfNodeNamespaceTest.MARKUP;
        openSwarm(
                "?q=admin", 1400, 900, taskError("api", "restarted; last failure: " + cause), taskError("db", "other"));

        assertThat(browser.evaluate("one('#attention li').innerText"))
                .contains("service backend/api", "api.1 on host2: " + cause);
        assertThat(browser.evaluate("all('main img').length")).isEqualTo("0");
        browser.screenshot(".side", "cause");

        browser.click("#attention a");
        assertThat(browser.evaluate("[location.search, names()]"))
                .isEqualTo("?service=backend%2Fapi&list=errors,api.1");
        assertThat(isOnScreen(".rows")).isTrue();
    }

    private static Map<?, ?> taskError(String service, String why) {
        return Map.of(
                "id",
                service,
                "name",
                service + ".1",
                "network",
                "backend",
                "service",
                service,
                "node",
                "host2",
                "state",
                "running",
                "failures",
                1,
                "why",
                why,
                "since",
                Instant.now().toString(),
                "recent",
                true);
    }

    @Test
    void theResultsOfASearchAreInViewAndCounted() throws IOException {
        openSwarm("?list=networks", 1280, 800);

        browser.press("/vault");

        assertThat(isOnScreen("#lists")).isTrue();
        assertThat(browser.evaluate("[text('#found'), names()]")).isEqualTo("6 results,vault");
        browser.screenshot("search");

        browser.click("#tab-networks");
        browser.awaitText("#panel", "Nothing here matches");
        browser.press(Browser.ESCAPE);
        assertThat(browser.evaluate("[text('#found'), document.activeElement.id, one('main').lastElementChild.id]"))
                .isEqualTo(",tab-networks,lists");
    }

    private boolean isOnScreen(String selector) {
        return Boolean.parseBoolean(browser.evaluate("(({top, bottom}) => top >= one('header').offsetHeight"
                + " && bottom <= innerHeight)(one('" + selector + "').getBoundingClientRect())"));
    }

    @Test
    void servicesHaveNodes() throws IOException {
        openSwarm("?list=services", 1280, 800);

        browser.press("/host2");

        assertThat(browser.evaluate("names()")).isEqualTo("admin,api,batch,db,report,vault");
        assertThat(browser.evaluate("rows()[0]")).contains("|host2|");

        browser.press(Browser.ESCAPE + "vault");
        browser.click("#tab-nodes");
        assertThat(browser.evaluate("[names(), text('.host:not(.dim) .name')]")).isEqualTo("host2,host2");
    }

    @Test
    void aRowSelectsItsServiceByMouseAndKeyboard() throws IOException {
        openSwarm("?list=services", 1280, 800);

        browser.click(".rows [role=row]:nth-child(2) [data-title=Network]");
        assertThat(browser.evaluate("[text('#selected'), names()]")).endsWith("Service backend/api,api");

        browser.evaluate("one('.rows button').focus()");
        browser.press(Browser.ENTER);
        assertThat(browser.evaluate("[location.search, document.activeElement.textContent]"))
                .isEqualTo("?list=services,api");
    }

    @Test
    void theLabelsOfEightArrowsAreReadable() throws IOException {
        openSwarm("", 1400, 900);

        for (int width : List.of(1400, 1100, 800, 600, 390)) {
            browser.resize(width, 900);
            browser.evaluate("new Promise(requestAnimationFrame)"); // The resize event precedes the next frame.
            browser.screenshot("#service-map", "labels-" + width);
            assertThat(browser.evaluate(UNREADABLE_LABELS))
                    .as("at %d pixels", width)
                    .isEmpty();
            assertThat(browser.evaluate("all('#calls .label').length"))
                    .as("at %d pixels", width)
                    .isEqualTo("8");
        }
    }

    @Test
    void theHeaderOfAPhoneDoesNotCoverTheFocus() throws IOException {
        openSwarm("?network=backend", 390, 740);
        browser.evaluate("one('#tab-services').focus()");

        while (browser.evaluate("document.activeElement.closest('main') !== null")
                .equals("true")) {
            assertThat(browser.evaluate(COVERED_FOCUS))
                    .as(() -> browser.evaluate("document.activeElement.textContent"))
                    .isEqualTo("0");
            browser.press(Browser.SHIFT + Browser.TAB);
        }

        // A filter moves the box that sets it, and makes the header taller.
        browser.press(Browser.ESCAPE);
        browser.evaluate("(it => (it.focus(), it.scrollIntoView()))(all('.box').at(-1))");
        browser.press(Browser.ENTER);
        assertThat(browser.evaluate(COVERED_FOCUS)).isEqualTo("0");
        browser.screenshot("focus-phone");
    }

    @Test
    void theFocusOnAManagersCircleIsVisible() throws IOException {
        String strokes = "all('.host.manager:not(.self) > circle:not(.hub)').map(getComputedStyle)"
                + ".filter(it => it.stroke !== 'none').reduce((sum, it) => sum + parseFloat(it.strokeWidth), 0)";
        openSwarm("?node=host2", 390, 740);
        browser.evaluate("one('.host.self').focus()");
        double without = Double.parseDouble(browser.evaluate(strokes));

        browser.press(Browser.TAB);
        browser.screenshot("focus-manager");
        assertThat(Double.parseDouble(browser.evaluate(strokes))).isGreaterThanOrEqualTo(without + 2);

        browser.press(Browser.SHIFT + Browser.TAB); // The filter dims this node.
        browser.awaitTrue("getComputedStyle(one('.host.self:focus')).opacity === '1'");
    }

    private static void signal(Process process, String signal) {
        Program.run(NamespaceLab.SHORT, List.of("kill", signal, String.valueOf(process.pid())))
                .orFail();
    }
}
