package io.dunlin.daemon.handlers;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.daemon.api.PlainRequests;
import io.dunlin.daemon.api.client.ControlClient;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.request.EndpointRequests.AttachEndpoint;
import io.dunlin.daemon.api.request.NetworkRequests.CreateNetwork;
import io.dunlin.daemon.api.request.NetworkRequests.ListNetworks;
import io.dunlin.daemon.api.request.NetworkRequests.RemoveNetwork;
import io.dunlin.daemon.api.spec.EndpointJson;
import io.dunlin.daemon.text.NetworkText;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the requests about a network that only another node of a cluster without managers has open. */
@Tag("slow")
class ClusterNetworksTest extends NodeUnderControl {
    private static NodeConfig config(String name, String address, int port) {
        return NodeConfig.named(name)
                .dataPath(address)
                .port(port)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .plaintext();
    }

    @Test
    void theNetworkIsListedAsNotAttachedAndErrorsSayWhatToDo() throws IOException {
        int port = freePort();
        String seed = "127.0.0.1:" + freePort();
        Path socket = directory.resolve("own").resolve("b.sock");
        try (var a = OverlayNode.start(config("a", "127.0.0.1", port)
                        .gossip(GossipConfig.named("a").listen(seed)));
                var b = OverlayNode.start(config("b", "127.0.0.2", port)
                        .gossip(GossipConfig.named("b").listen("127.0.0.2:0").join(seed)));
                var _ = ControlServer.start(Supervisor.standalone(), requests(b, false), socket);
                var client = ControlClient.connect(socket)) {
            var _ = a.network(NetworkSpec.named("job").vni(7).subnet("10.7.0.0/24"));
            await(() -> !b.pools().networks().isEmpty());

            assertThat(NetworkText.table(client.send(new ListNetworks(null))).getLast())
                    .matches("job +7 +10.7.0.0/24 +- +- +not attached +cluster");
            assertThat(client.send(new ListNetworks("other")).networks()).isEmpty();
            var attach = new AttachEndpoint("job", EndpointJson.of(EndpointSpec.named("db"), false));
            assertThatThrownBy(() -> client.sendAndWait(attach))
                    .hasMessageContaining("run \"overlay-node network create job\" on this node");
            assertThatThrownBy(() -> client.send(new RemoveNetwork("job", false)))
                    .hasMessageContaining("ends when the last node that has it removes it");

            var _ = client.sendAndWait(new CreateNetwork(PlainRequests.networkJson(NetworkSpec.named("job"))));
            assertThat(client.send(new ListNetworks(null)).networks())
                    .extracting(NetworksReply.Network::notAttached)
                    .containsExactly(false);
        }
    }
}
