package io.dunlin.cluster.state;

import static org.assertj.core.api.Assertions.assertThat;

import com.code_intelligence.jazzer.junit.FuzzTest;
import io.dunlin.cluster.bytes.MalformedBytesException;
import io.dunlin.ipam.IpamConfig;

/**
 * Parses arbitrary bytes as a request, which any node can send. They must be rejected as malformed, or survive a round
 * trip and be applied without an exception. An exception would hit every manager, and recur on every restart.
 */
class RequestFuzzTest {
    private static byte[] running() {
        var swarm = new Swarm(IpamConfig.defaults());
        swarm.ask(new Command.AddNode(Swarm.node("w1", Role.WORKER), ""));
        NetworkEntry network = swarm.network("backend");
        swarm.attach(network, "w1", "db");
        swarm.ask(new Command.CreateService(ServiceEntry.of("id-of-web", network.id(), "web")));
        return swarm.state.toBytes();
    }

    private static final byte[] RUNNING = running();

    @FuzzTest
    void answersAnyBytes(byte[] bytes) {
        Request request;
        try {
            request = Request.read(bytes);
        } catch (MalformedBytesException e) {
            assertThat(e.getMessage()).isNotBlank();
            return;
        }
        assertThat(request.toBytes()).isEqualTo(bytes);
        ClusterState state =
                request.command() instanceof Command.InitSwarm ? ClusterState.empty() : ClusterState.read(RUNNING);
        assertThat(state.apply(request)).isNotNull();
        assertThat(state.apply(new Request(Swarm.MANAGER, 1000, 1000, request.nowMillis(), request.command())))
                .isNotNull();
        byte[] after = state.toBytes();
        assertThat(ClusterState.read(after).toBytes()).isEqualTo(after);
    }
}
