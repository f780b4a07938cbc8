package io.dunlin.interop.lifecycle;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.agent.AgentCaller;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Jvm;
import io.dunlin.interop.lab.Lab;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class AgentCallerTest {
    private static final Path EXAMPLE =
            Path.of("../../examples/agent/Orders.java").toAbsolutePath();

    @RegisterExtension
    final Lab lab = new Lab();

    @Test
    @Tag("slow")
    void theExampleServerAdmitsOnlyTheBackendsOfOneService() {
        Host host = lab.loopbackHost();
        Path key = host.write(
                "cluster.key", Base64.getEncoder().encodeToString("k".repeat(32).getBytes(UTF_8)));
        String common = ",network=backend,encrypted,key-file=" + key;
        host.java(List.of(Jvm.AGENT_JAR), EXAMPLE.toString())
                .agent("name=orders,service=shop,label=team=sales" + common)
                .start()
                .awaitLine("listening on port 8080");
        String join = common + ",join=" + host.address();

        assertThat(lab.loopbackHost()
                        .java(CallerProbe.class)
                        .agent("name=api1,service=api" + join)
                        .run()
                        .lines())
                .contains(
                        "response: 200 hello, api1 on node api1",
                        "peer: orders orders backend [shop] {team=sales} true true",
                        "through the host: Optional.empty",
                        "itself: api1",
                        "unconnected: Optional.empty");
        assertThat(lab.loopbackHost()
                        .java(CallerProbe.class)
                        .agent("name=api" + join)
                        .run()
                        .lines())
                .contains("response: 403 api is not a backend of the service api");
    }

    @Test
    void withoutTheAgentNobodyIsIdentified() {
        assertThat(AgentCaller.of(InetAddress.ofLiteral("10.0.0.2"), InetAddress.ofLiteral("10.0.0.3")))
                .isEmpty();
    }
}
