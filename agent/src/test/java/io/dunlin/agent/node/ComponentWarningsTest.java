package io.dunlin.agent.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.agent.options.AgentOptions;
import io.dunlin.node.PathStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ComponentWarningsTest {
    private static List<String> warnings(String flag, PathStatus.Kind kind) {
        var lines = new ArrayList<String>();
        var warnings = new ComponentWarnings(AgentOptions.parse(flag, Map.of()), lines::add);
        for (int i = 0; i < 2; i++) {
            warnings.onReadinessProbe();
            warnings.review(() -> List.of(new PathStatus("web-0", kind, null, null, null)));
        }
        return lines;
    }

    @Test
    void eachWarningIsGivenOnceAndOnlyWhereItApplies() {
        String domain = "kubernetes-domain=shop.svc.cluster.local";

        assertThat(warnings("", PathStatus.Kind.RELAYED)).isEmpty();
        assertThat(warnings(domain, PathStatus.Kind.DIRECT))
                .singleElement()
                .asString()
                .contains("set DUNLIN_READY");
        assertThat(warnings(domain + ",ready=8080", PathStatus.Kind.RELAYED))
                .singleElement()
                .asString()
                .contains("web-0", "may bypass a NetworkPolicy");
    }
}
