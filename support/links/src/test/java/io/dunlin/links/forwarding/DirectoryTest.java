package io.dunlin.links.forwarding;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.gossip.wire.Bytes;
import io.dunlin.gossip.wire.internal.Message.NodeState;
import io.dunlin.gossip.wire.internal.Message.State;
import io.dunlin.gossip.wire.internal.Message.Versions;
import java.net.InetSocketAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class DirectoryTest {
    private static final InetSocketAddress ADDRESS = new HostPort("10.0.0.1", 7946).address();

    private final Directory directory = new Directory("local");

    private void update(String name, State state) {
        var _ = directory.update(new NodeState(name, ADDRESS, Bytes.EMPTY, 1, state, new Versions(1, 5, 2, 0, 0, 0)));
    }

    @Test
    void anAddressReturnsToItsNewHolderIfNewsOfTheFormerOneArrivesLate() {
        update("new", State.ALIVE);
        update("former", State.ALIVE);

        for (State state : List.of(State.SUSPECT, State.DEAD)) {
            update("former", state);
            assertThat(directory.at(ADDRESS)).isEqualTo(directory.named("new"));
        }
        directory.prune(name -> name.equals("new"));
        assertThat(directory.at(ADDRESS)).isNotNull().isEqualTo(directory.named("new"));

        update("new", State.LEFT);
        directory.prune(_ -> false);
        assertThat(directory.at(ADDRESS)).isNull();
    }
}
