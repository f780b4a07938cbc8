package io.dunlin.cli.log;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.Profile;
import io.dunlin.gossip.wire.KeyRing;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.OverlayNode;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.logging.Handler;
import java.util.logging.Level;
import java.util.logging.LogRecord;
import java.util.logging.Logger;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests that two nodes log neither their gossip key nor their data path keys, at any log level. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class LoggedSecretsTest {
    private static final Logger DUNLIN = Logger.getLogger("io.dunlin");
    private static final Pattern HEXADECIMAL = Pattern.compile("\"0x([0-9a-f]{32,})\"");
    private static final byte[] GOSSIP_KEY = HexFormat.of().parseHex("5ca1ab1e0ddba11c0ffee15bad5eed00");
    private static final int PORT = 14_790;

    @Test
    void keysAreNeverLogged() throws IOException {
        var log = new Log();
        Level before = DUNLIN.getLevel();
        DUNLIN.setLevel(Level.ALL);
        DUNLIN.addHandler(log);
        var secrets = new ArrayList<>(List.of(
                HexFormat.of().formatHex(GOSSIP_KEY), Base64.getEncoder().encodeToString(GOSSIP_KEY)));
        try (OverlayNode one = start(1);
                OverlayNode two = start(2)) {
            await(() -> one.revealAssociations().size() >= 2 && two.waitsFor().isEmpty());
            one.revealAssociations()
                    .forEach(line -> HEXADECIMAL.matcher(line).results().forEach(key -> secrets.add(key.group(1))));
        } finally {
            DUNLIN.removeHandler(log);
            DUNLIN.setLevel(before);
        }
        assertThat(secrets).hasSizeGreaterThan(3);
        assertThat(log.lines).isNotEmpty();
        for (String secret : secrets) {
            assertThat(log.lines)
                    .noneMatch(line -> line.toLowerCase(Locale.ROOT).contains(secret.toLowerCase(Locale.ROOT)));
        }
    }

    private static OverlayNode start(int number) throws IOException {
        String address = "127.0.23." + number;
        var gossip = GossipConfig.named("n" + number)
                .listen(address)
                .profile(Profile.local())
                .encrypted(KeyRing.of(GOSSIP_KEY));
        OverlayNode node = OverlayNode.start(NodeConfig.named("n" + number)
                .dataPath(address)
                .port(PORT)
                .underlayMtu(1500)
                .socket(NodeConfig.SocketKind.PORTABLE)
                .gossip(number == 1 ? gossip : gossip.join("127.0.23.1")));
        node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24").encrypted());
        return node;
    }

    private static final class Log extends Handler {
        private final Queue<String> lines = new ConcurrentLinkedQueue<>();

        Log() {
            setLevel(Level.ALL);
        }

        @Override
        public void publish(LogRecord event) {
            lines.add(event.getMessage() + " " + event.getThrown());
        }

        @Override
        public void flush() {}

        @Override
        public void close() {}
    }
}
