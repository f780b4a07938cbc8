package io.dunlin.cluster.manager;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.identity.JoinToken;
import io.dunlin.cluster.state.Role;
import io.dunlin.ipam.Address;
import java.io.IOException;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class DialBackTest {
    @Test
    void onlyANodeThatIsReachedAtItsAdvertisedAddressJoinsAsAManager(@TempDir Path directory) throws IOException {
        try (var hosts = new LocalHosts(directory, "127.78.43");
                var stranger = new ServerSocket(
                        LocalHosts.PORT, 1, Address.parse(hosts.at(4)).toInetAddress())) {
            Membership first = hosts.init("first", 1);
            JoinToken token = first.requireManager().token(Role.MANAGER);

            assertThatThrownBy(() -> Memberships.join(hosts.setup("hidden", 2), hosts.at(3), token, first.managers()))
                    .isInstanceOf(JoinAbortedException.class)
                    .hasMessageContainingAll("NAT", "127.78.43.3 port 2377", "worker token");

            Thread.ofVirtual().start(() -> {
                try (Socket caller = stranger.accept()) {
                    caller.getOutputStream().write(new byte[16]);
                } catch (IOException _) {
                    // The assertion below fails.
                }
            });
            assertThatThrownBy(() -> Memberships.join(hosts.setup("hidden", 2), hosts.at(4), token, first.managers()))
                    .hasMessageContaining("another host has that address");
            assertThat(first.requireManager()
                            .<Integer>read(state -> state.nodes().size()))
                    .as("neither attempt counts toward the quorum")
                    .isOne();

            hosts.put(Memberships.join(
                    hosts.setup("hidden", 2),
                    hosts.at(3),
                    first.requireManager().token(Role.WORKER),
                    first.managers()));
            assertThat(hosts.join("second", 5, token, first).manager()).isPresent();
        }
    }
}
