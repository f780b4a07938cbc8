package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;

import com.fasterxml.jackson.core.json.JsonWriteFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import io.dunlin.testkit.NamespaceLab;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.junit.jupiter.api.Assumptions;

/**
 * Headless Chromium on the page of a host's node, driven by ChromeDriver through the W3C WebDriver protocol. Both run in
 * the host's namespace, so they can reach only the test's own programs, and {@code curl} carries the requests there. The
 * lab stops them. With {@code -Ddunlin.screenshots=DIR}, screenshots are saved there. Not thread-safe.
 */
final class Browser {
    // WebDriver's codes of keys. Shift and Control stay pressed until the end of the text.
    static final String TAB = "\uE004";
    static final String ENTER = "\uE007";
    static final String SHIFT = "\uE008";
    static final String CONTROL = "\uE009";
    static final String ESCAPE = "\uE00C";

    private static final String PAGE = "http://127.0.0.1:8642/";
    private static final String DRIVER = "http://127.0.0.1:9515";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    /** Functions that the expressions of tests can use. A row is its cells, joined by a bar. */
    private static final String PRELUDE = """
            const one = selector => document.querySelector(selector);
            const all = selector => [...document.querySelectorAll(selector)];
            const text = selector => all(selector).map(it => it.textContent).join('\\n');
            const rows = () => all('.rows [role=row]').map(row => [...row.children].map(it => it.textContent).join('|'));
            const names = () => all('.rows [role=cell]:first-child').map(it => it.textContent);
            """;

    private static final JsonMapper JSON =
            JsonMapper.builder().enable(JsonWriteFeature.ESCAPE_NON_ASCII).build();

    private final NamespaceLab lab;
    private final String host;
    private final String session;

    /** Starts the browser, with its files in a new directory below the given one. */
    Browser(NamespaceLab lab, String host, Path directory) throws IOException {
        this.lab = lab;
        this.host = host;
        Path home = Files.createDirectory(directory.resolve("browser-" + host));
        lab.start(host, "env", "TMPDIR=" + home, "chromedriver", "--port=9515", "--silent");
        await(() -> lab.run(host, "curl", "-s", "--noproxy", "*", DRIVER + "/status")
                        .status()
                == 0);
        // Namespaces need root, and as root Chromium starts only without its sandbox.
        String flags =
                "--headless --no-sandbox --no-proxy-server --disable-gpu --disable-dev-shm-usage --hide-scrollbars"
                        + " --disable-component-update --user-data-dir=" + home;
        Map<String, ?> capabilities = Map.of(
                "goog:chromeOptions", Map.of("args", flags.split(" ", -1)),
                "timeouts", Map.of("script", 2 * TIMEOUT.toMillis()));
        this.session = "/session/"
                + post("/session", Map.of("capabilities", Map.of("alwaysMatch", capabilities)))
                        .path("sessionId")
                        .asText();
        resize(1400, 900);
    }

    /** Skips the calling test if it cannot run here. */
    static void assumeAvailable() {
        Optional<String> obstacle = NamespaceLab.obstacle("chromium", "chromedriver", "curl", "busybox");
        Assumptions.assumeTrue(obstacle.isEmpty(), () -> "namespaces suite skipped: " + obstacle.orElse(""));
    }

    /** Loads the page, once the node serves it, with a query such as {@code ?node=h1}. */
    Browser open(String query) {
        await(() -> lab.run(host, "curl", "-sf", "--noproxy", "*", PAGE).status() == 0);
        post(session + "/url", Map.of("url", PAGE + query));
        return this;
    }

    /** Returns the value of an expression or a promise as text. */
    String evaluate(String expression) {
        return execute("return Promise.resolve(" + expression + ").then(String)")
                .asText();
    }

    /** Waits until an expression is true. */
    void awaitTrue(String expression) {
        String failure = execute("""
                const end = Date.now() + %d;
                return (async () => {
                  while (!(%s)) {
                    if (Date.now() > end) return 'the page shows:\\n' + document.body.innerText;
                    await new Promise(resolve => setTimeout(resolve, 50));
                  }
                  return '';
                })()""".formatted(TIMEOUT.toMillis(), expression)).asText();
        if (!failure.isEmpty()) {
            throw new AssertionError("still false: " + expression + "; " + failure);
        }
    }

    /** Waits until the elements that match a selector contain all parts at once. */
    void awaitText(String selector, String... parts) {
        awaitTrue(JSON.valueToTree(parts) + ".every(part => text(" + JSON.valueToTree(selector) + ").includes(part))");
    }

    /** Clicks with the mouse, which fails if the element is hidden or covered. */
    void click(String selector) {
        String element = element(selector);
        evaluate("one(" + JSON.valueToTree(selector) + ").scrollIntoView({block: 'center'})"); // The header is sticky.
        post(element + "/click", Map.of());
    }

    /** Presses keys on the element that has the focus. */
    void press(String keys) {
        var actions = new ArrayList<Map<String, String>>();
        var releases = new ArrayList<Map<String, String>>();
        for (String key : keys.split("", 0)) {
            actions.add(Map.of("type", "keyDown", "value", key));
            (key.equals(CONTROL) || key.equals(SHIFT) ? releases : actions).add(Map.of("type", "keyUp", "value", key));
        }
        actions.addAll(releases);
        post(
                session + "/actions",
                Map.of("actions", List.of(Map.of("type", "key", "id", "keyboard", "actions", actions))));
    }

    /** Changes the size of the page, which unlike that of the window can be as small as a phone's. */
    void resize(int width, int height) {
        devTools(
                "Emulation.setDeviceMetricsOverride",
                Map.of("width", width, "height", height, "deviceScaleFactor", 1, "mobile", false));
        awaitTrue("innerWidth === " + width);
    }

    /** Makes the page's requests for these URL patterns fail, and lets all others pass. */
    void block(String... patterns) {
        devTools("Network.enable", Map.of());
        devTools("Network.setBlockedURLs", Map.of("urls", patterns));
    }

    /** Answers the loaded page's requests for a resource, such as {@code overview}, in place of the node. */
    void reply(String resource, int status, String type, String body) {
        evaluate("""
                (([resource, status, type, body], next) => {
                  window.fetch = async (url, options) => url === 'v1/' + resource
                      ? new Response(body, {status, headers: {'Content-Type': type}})
                      : next(url, options);
                })(%s, window.fetch)""".formatted(JSON.<JsonNode>valueToTree(List.of(resource, status, type, body))));
    }

    /** Saves a PNG image of what is on the screen, if screenshots are wanted. */
    void screenshot(String name) throws IOException {
        save(name, Map::of);
    }

    /** Saves a PNG image of an element, if screenshots are wanted. */
    void screenshot(String selector, String name) throws IOException {
        save(name, () -> {
            String box = "(scrollTo(0, 0), {...one('" + selector + "').getBoundingClientRect().toJSON(), scale: 1})";
            return Map.of("captureBeyondViewport", true, "clip", execute("return " + box));
        });
    }

    private void save(String name, Supplier<Map<String, ?>> parameters) throws IOException {
        String target = System.getProperty("dunlin.screenshots");
        if (target != null) {
            JsonNode image = devTools("Page.captureScreenshot", parameters.get());
            Files.write(Path.of(target, name + ".png"), image.path("data").binaryValue());
        }
    }

    private String element(String selector) {
        awaitTrue("one(" + JSON.valueToTree(selector) + ")?.checkVisibility()");
        JsonNode found = post(session + "/element", Map.of("using", "css selector", "value", selector));
        return session + "/element/" + found.elements().next().asText();
    }

    private JsonNode execute(String script) {
        return post(session + "/execute/sync", Map.of("script", PRELUDE + script, "args", List.of()));
    }

    private JsonNode devTools(String command, Map<String, ?> parameters) {
        return post(session + "/goog/cdp/execute", Map.of("cmd", command, "params", parameters));
    }

    private JsonNode post(String path, Map<String, ?> body) {
        try {
            String[] curl = {"curl", "-sS", "--noproxy", "*", "--json", JSON.writeValueAsString(body), DRIVER + path};
            String output =
                    lab.run(host, TIMEOUT.multipliedBy(2), curl).orFail().output();
            JsonNode value =
                    JSON.readTree(output.getBytes(StandardCharsets.ISO_8859_1)).path("value");
            if (value.has("error")) {
                throw new AssertionError(
                        path + " " + body + ": " + value.path("message").asText());
            }
            return value;
        } catch (IOException e) {
            throw new UncheckedIOException(path, e);
        }
    }
}
