package io.dunlin.node.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.PortPolicy;
import java.io.IOException;
import java.net.BindException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class PortSearchTest {
    @Test
    void thePolicyDecidesWhichPortsAreTried() {
        assertThat(PortSearch.dataPath("a", PortPolicy.FIXED, 4789, 4789).ports())
                .containsExactly(4789);
        assertThat(PortSearch.dataPath("a", PortPolicy.AUTO, 4790, 4789).ports())
                .containsExactly(4790);
        assertThat(PortSearch.dataPath("a", PortPolicy.AUTO, 4789, 4789).ports())
                .startsWith(4789)
                .hasSize(101);
        assertThat(PortSearch.dataPath("a", PortPolicy.PREFERRED, 4790, 4789).ports())
                .startsWith(4790)
                .hasSize(101);
    }

    @Test
    void theDataPathAndGossipNeverCompeteForAFreePort() {
        for (int i = 0; i < 100; i++) {
            assertThat(PortSearch.dataPath("node" + i, PortPolicy.FREE, 4789, 4789)
                            .ports())
                    .doesNotHaveDuplicates()
                    .allMatch(port -> port >= 46_000 && port <= 46_999 && port % 2 == 0);
            assertThat(PortSearch.gossip("node" + i, PortPolicy.FREE, 7946, 7946)
                            .ports())
                    .allMatch(port -> PortSearch.isInFreeRange(port) && port % 2 == 1);
        }
    }

    @Test
    void onlyAPortInUseContinuesTheSearch() {
        var search = new PortSearch(List.of(1, 2, 3));
        var tried = new ArrayList<Integer>();

        assertThatThrownBy(() -> search.bind(port -> {
                    tried.add(port);
                    throw port == 1 ? new BindException("in use") : new IOException("broken");
                }))
                .hasMessage("broken");
        assertThat(tried).containsExactly(1, 2);
        assertThatThrownBy(() -> search.bind(port -> {
                    throw new BindException("port " + port);
                }))
                .hasMessage("port 1");
    }
}
