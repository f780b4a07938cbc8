package io.dunlin.node.edge.dns;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostsLookupTest {
    /** The lines are taken from real systems. */
    @ParameterizedTest
    @CsvSource({
        "hosts: mymachines resolve [!UNAVAIL=return] files myhostname dns, hosts: files myhostname dns",
        "hosts: files myhostname resolve [!UNAVAIL=return] dns, hosts: files myhostname dns",
        "hosts:          files mdns4_minimal [NOTFOUND=return] dns # all, hosts: files dns # all",
        "hosts: files resolve[!UNAVAIL=return SUCCESS=continue], hosts: files dns",
        "hosts: resolve mymachines, hosts: dns"
    })
    void replacesHostDaemonsWithDns(String line, String changed) {
        String file = "# hosts: resolve\npasswd: files systemd\n%s\nnetworks: files\n";
        assertThat(HostsLookup.withoutDaemons(file.formatted(line))).isEqualTo(file.formatted(changed));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "hosts: files dns\n",
                "# hosts: resolve\n",
                "passwd: resolve\n",
                "hosts:",
                "hosts: [ resolved"
            })
    void leavesOtherFilesUnchanged(String file) {
        assertThat(HostsLookup.withoutDaemons(file)).isNull();
    }

    @Test
    void theLastLineNeedsNoNewline() {
        assertThat(HostsLookup.withoutDaemons("hosts: resolve")).isEqualTo("hosts: dns");
    }
}
