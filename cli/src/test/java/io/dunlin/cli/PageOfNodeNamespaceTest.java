package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests the web page of a node without a swarm in Chromium. */
@Timeout(180)
@Tag("slow")
class PageOfNodeNamespaceTest {
    /** A valid namespace path that would run a script if it were interpreted as HTML. */
    static final String MARKUP = "/run/netns/<img src=x onerror=document.title=1>";

    private static final String WEB = "services: [{name: web, vips: [10.0.0.80], ports: [80]}],"
            + " endpoints: [{name: web.1, addresses: [10.0.0.2], service: web}";

    @Test
    void showsEveryProblemAsTextUntilTheNodeHasRestarted(@TempDir Path directory) throws IOException {
        Browser.assumeAvailable();
        String absent = IntStream.range(3, 15)
                .mapToObj(i -> ", {name: e%d, addresses: [10.0.0.%d], namespace: '%s%d'}".formatted(i, i, MARKUP, i))
                .collect(Collectors.joining());
        try (var lab = new NamespaceLab(1500)) {
            lab.host("h1", "203.0.113.1/24");
            Process node = PageNamespaceTest.startNode(lab, directory, WEB + absent + "]");
            Browser browser = new Browser(lab, "h1", directory).open("");
            showsTheNode(browser);

            browser.awaitText("#all-problems", "Show all 12 problems");
            browser.click("#all-problems");
            assertThat(browser.evaluate("[all('#attention li').length, document.activeElement.id]"))
                    .isEqualTo("12,all-problems");

            node.destroyForcibly().onExit().join();
            browser.awaitText("#health, #notice", "The node is not responding", "last updated");
            assertThat(browser.evaluate("text('#attention')")).contains(MARKUP + 3, MARKUP + 14);

            PageNamespaceTest.startNode(lab, directory, WEB + "]");
            browser.awaitTrue("text('#health') === 'Healthy' && one('#notice').hidden");

            browser.open("?q=<img src=x>&node=<img src=x>")
                    .awaitText("#selected, #panel", "Node <img src=x>", "This node knows no node <img src=x>.");
            assertThat(browser.evaluate("all('img').length"))
                    .as("only the logo")
                    .isEqualTo("1");
        }
    }

    private static void showsTheNode(Browser browser) {
        browser.awaitText("#attention, .rows", MARKUP, "web.1", "10.0.0.2", "web · healthy");
        assertThat(browser.evaluate("[all('main img').length, document.title, text('#partial')]"))
                .isEqualTo("0,host1 · Dunlin,");

        browser.click("#tab-services");
        browser.awaitText(".rows", "10.0.0.80", "1 of 1 healthy");
        browser.press("/nobody");
        assertThat(browser.evaluate("[rows().length, location.search]")).isEqualTo("0,?q=nobody&list=services");
        browser.awaitText("#panel", "Nothing here matches");
        browser.press(Browser.ESCAPE);

        assertThat(browser.evaluate("fetch('v1/status', {method: 'POST'}).then(it => it.status)"))
                .isEqualTo("405");
    }
}
