package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.testkit.NamespaceLab;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Replaces five hosts with 200 TUN endpoints in one /24, one by one and the creator first. Each retires, or is killed and
 * reclaimed. Hosts 6 to 10 have new names and no state, and take over the sandboxes of hosts 1 to 5.
 */
@Timeout(600)
@Tag("slow")
class HostReplacementNamespaceTest {
    private static final int HOSTS = 5;
    private static final int SANDBOXES = 40;

    @TempDir
    Path directory;

    private NamespaceLab lab;
    private final Map<Integer, SandboxHostProcess> hosts = new TreeMap<>();
    private final Map<Integer, List<String>> addresses = new TreeMap<>();

    @BeforeEach
    void createLab() {
        Hosts.assumePossible();
        lab = new NamespaceLab(1500);
    }

    @AfterEach
    void tearDown() {
        if (lab != null) {
            hosts.values().forEach(SandboxHostProcess::kill);
            lab.close();
        }
    }

    private static String underlay(int host) {
        return "192.168.39." + host;
    }

    private static String sandbox(int host, int number) {
        return "w" + (host - 1) % HOSTS + "-" + number;
    }

    private SandboxHostProcess start(int host, Path state) {
        List<String> seeds = hosts.keySet().stream()
                .map(HostReplacementNamespaceTest::underlay)
                .toList();
        return SandboxHostProcess.start(lab, "h" + host, underlay(host), state, seeds);
    }

    private void add(int host) {
        lab.host("h" + host, underlay(host) + "/24");
        SandboxHostProcess process = start(host, directory.resolve("h" + host));
        hosts.put(host, process);
        var attached = new ArrayList<String>();
        for (int i = 0; i < SANDBOXES; i++) {
            attached.add(process.attach(lab.path(sandbox(host, i))));
        }
        addresses.put(host, attached);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void noAttachFailsAndNoAddressIsDuplicated(boolean isGraceful) {
        for (int i = 0; i < HOSTS * SANDBOXES; i++) {
            lab.namespace(sandbox(1 + i / SANDBOXES, i % SANDBOXES));
        }
        for (int host = 1; host <= HOSTS; host++) {
            add(host);
        }
        for (int host = 1; host <= HOSTS; host++) {
            SandboxHostProcess retired = Objects.requireNonNull(hosts.get(host));
            if (isGraceful) {
                retired.ask("detach");
                retired.close();
            } else {
                retired.kill();
                assertThat(Objects.requireNonNull(hosts.get(host + 1)).ask("reclaim h" + host))
                        .isEqualTo("40");
            }
            hosts.remove(host);
            addresses.remove(host);
            add(host + HOSTS);
            assertThat(addresses.values().stream().flatMap(List::stream))
                    .as("after the replacement of host %d", host)
                    .hasSize(HOSTS * SANDBOXES)
                    .doesNotHaveDuplicates();
        }
        addresses.values().forEach(each -> assertReachable(sandbox(1, 0), each.getLast()));
        hosts.values().forEach(each -> assertThat(each.ask("conflicts")).isEqualTo("[]"));
    }

    /** The peer's kernel refuses a connection to a closed port. Retries until gossip has announced the peer. */
    private void assertReachable(String from, String to) {
        String attempt = "until timeout 1 bash -c 'exec 3<>/dev/tcp/" + to + "/9' 2>&1 | grep -q refused; do :; done";
        assertThat(lab.run(from, "timeout", "15", "bash", "-c", attempt).status())
                .as("%s is reachable", to)
                .isZero();
    }

    @Test
    void aStateFileIsLockedUntilItsProcessIsKilled() {
        Path state = directory.resolve("shared");
        lab.host("h1", underlay(1) + "/24").host("h2", underlay(2) + "/24");
        SandboxHostProcess first = start(1, state);
        hosts.put(1, first);
        assertThatThrownBy(() -> hosts.put(2, start(2, state)))
                .hasMessageContaining("another node in another process uses it");
        first.kill();
        hosts.clear();
        hosts.put(1, start(1, state));
    }
}
