package io.dunlin.node.diagnosis.explain;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.ExplainNodes;
import io.dunlin.node.Explanation;
import io.dunlin.node.PathStatus;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Checks the texts of explanations. To avoid timeouts, a test can replace what the client's node observes. */
@Timeout(60)
class ExplainerTest {
    private static ExplainNodes nodes;

    @BeforeAll
    static void start() throws IOException {
        nodes = new ExplainNodes(189);
        nodes.listen(nodes.db, 80);
    }

    @AfterAll
    static void stop() throws IOException {
        nodes.close();
    }

    /** Explains a connection of the client, with fixed results for the named methods of {@link NodeView}. */
    private static Explanation explain(String target, Map<String, Object> results) throws InterruptedException {
        NodeView real = ExplainNodes.view(nodes.a);
        var view = (NodeView) Proxy.newProxyInstance(
                NodeView.class.getClassLoader(),
                new Class<?>[] {NodeView.class},
                (_, method, arguments) -> results.containsKey(method.getName())
                        ? results.get(method.getName())
                        : method.invoke(real, arguments));
        return new Explainer(view)
                .explain(real.endpoint(ExplainNodes.VNI, "client").orElseThrow(), target);
    }

    @ParameterizedTest
    @EnumSource(names = {"LINK", "RELAYED"})
    void aPathWithoutDirectUdpIsAWarningWithARemedy(PathStatus.Kind kind) throws InterruptedException {
        var path = Optional.of(new PathStatus("b", kind, "c", null, null));

        assertThat(explain("db.1:80", Map.of("path", path, "ping", path)).toString())
                .containsPattern("path +warning .*allow UDP")
                .endsWith("\nreachable");
    }

    @Test
    void theSlotOfATaskLeadsToItsFullName() throws IOException, InterruptedException {
        nodes.onB.attach(EndpointSpec.named("web.1.4flvb8").service("web").sockets());
        nodes.service(ServiceSpec.named("web"));

        assertThat(explain("web.1:80", Map.of()).remedy().orElseThrow()).contains("web.1.4flvb8");
        assertThat(nodes.a.explain("web.1:80").remedy().orElseThrow()).contains("web.1.4flvb8");
        assertThat(explain("web.2:80", Map.of()).remedy().orElseThrow()).contains("check the name");
    }

    @Test
    void theRemedyForAMissingPortFitsAServiceWithTasks() throws IOException, InterruptedException {
        nodes.service(ServiceSpec.named("api").port(8080));

        assertThat(explain("api:80", Map.of()).remedy().orElseThrow())
                .endsWith("create it again with \"--port 80/tcp\" added to its options");
    }

    @Test
    void aRefusalDoesNotProveThatASilentNodeIsUp() throws InterruptedException {
        Map<String, Object> silence = Map.of(
                "path", Optional.empty(),
                "ping", Optional.empty(),
                "ask", CompletableFuture.failedFuture(new TimeoutException()));

        assertThat(explain("db.1:81", silence).toString())
                .contains("unreachable: node b is down or cut off")
                .doesNotContain("has not answered the query", "carries traffic", "both directions");
    }

    @Test
    void aNodeWhosePathHasAnsweredIsNotSuspectedOfBeingDown() throws InterruptedException {
        Explanation explanation =
                explain("db.1:80", Map.of("ask", CompletableFuture.failedFuture(new TimeoutException())));

        assertThat(explanation.toString())
                .contains("has not answered the query")
                .doesNotContain("down");
    }
}
