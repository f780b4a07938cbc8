package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.node.ClusterListener;
import io.dunlin.node.Endpoint;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.PeerEndpoint;
import java.nio.file.Path;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Checks the events of a node in a swarm, where announcements first pass the managers' checks. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@Tag("slow")
class SwarmClusterListenerTest {
    @TempDir
    Path directory;

    private SwarmConfig config(int host) {
        String address = "127.0.199." + host;
        NodeConfig node = NodeConfig.named("host" + host)
                .dataPath(address)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE);
        return SwarmConfig.of(node, directory.resolve("host" + host)).listen(address);
    }

    private record Recorder(BlockingQueue<String> events) implements ClusterListener {
        @Override
        public void nodeJoined(String node) {
            events.add("joined " + node);
        }

        @Override
        public void nodeLeft(String node) {
            events.add("left " + node);
        }

        @Override
        public void nodeRestarted(String node) {
            events.add("restarted " + node);
        }

        @Override
        public void endpointAdded(String network, PeerEndpoint endpoint) {
            events.add("added " + endpoint.name() + " to " + network);
        }

        @Override
        public void endpointRemoved(String network, PeerEndpoint endpoint) {
            events.add("removed " + endpoint.name() + " from " + network);
        }
    }

    @Test
    void aWorkerAndItsEndpointComeAndGo() throws Exception {
        var events = new LinkedBlockingQueue<String>();
        try (SwarmNode manager = SwarmNode.init(config(1))) {
            manager.swarm().createNetwork(SwarmNetworkSpec.named("backend").encrypted());
            manager.network("backend").attach(EndpointSpec.named("local").inMemory());
            manager.overlay().peers().subscribe(new Recorder(events));

            try (SwarmNode worker = SwarmNode.join(config(2), manager.joinToken(SwarmRole.WORKER), "127.0.199.1")) {
                Endpoint web = worker.network("backend")
                        .attach(EndpointSpec.named("web").inMemory());
                assertThat(events.take()).isEqualTo("joined host2");
                assertThat(events.take()).isEqualTo("added web to backend");
                web.close();
                assertThat(events.take()).isEqualTo("removed web from backend");
            }
            assertThat(events.take()).isEqualTo("left host2");
        }
    }
}
