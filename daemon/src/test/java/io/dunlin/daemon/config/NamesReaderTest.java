package io.dunlin.daemon.config;

import static io.dunlin.daemon.config.NodeFiles.GOOD;
import static io.dunlin.daemon.config.NodeFiles.assertRejected;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.node.NamesConfig;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests the DNS settings in the configuration file. */
class NamesReaderTest {
    private static NamesConfig names(String mapping) {
        return NodeFile.parse("node.yaml", GOOD + "names: " + mapping + "\n")
                .node()
                .names();
    }

    @Test
    void readsDnsSettings() {
        NamesConfig names = names(
                "{upstream: [192.0.2.53, \"192.0.2.54:5353\", \"[fd00::53]:54\"], timeout: 0.5s, ttl: 1m, namespaceFiles: false}");
        UpstreamConfig upstream = Objects.requireNonNull(names.upstream());
        assertThat(upstream.servers())
                .containsExactly(
                        new InetSocketAddress("192.0.2.53", 53),
                        new InetSocketAddress("192.0.2.54", 5353),
                        new InetSocketAddress("fd00::53", 54));
        assertThat(upstream.timeout()).isEqualTo(Duration.ofMillis(500));
        assertThat(names.ttlSeconds()).isEqualTo(60);
        assertThat(names.namespaceFiles()).isNull();
        assertThat(names("{ttl: 7s}")).isEqualTo(NamesConfig.DEFAULT.ttlSeconds(7));
        assertThat(Objects.requireNonNull(names("{upstream: []}").upstream()).servers())
                .as("nobody is asked")
                .isEmpty();
        assertThat(NodeFile.parse("node.yaml", GOOD).node().names()).isEqualTo(NamesConfig.DEFAULT);
    }

    @Test
    void takesALinkLocalServerWithItsInterface() {
        assertThat(NamesReader.server("fe80::53%lo").toString()).matches("/\\[fe80:0:0:0:0:0:0:53%\\d+]:53");
        assertThat(NamesReader.server("[fe80::53%lo]:54").getPort()).isEqualTo(54);
    }

    @Test
    void rejectsInvalidDnsSettings() {
        assertRejected(
                GOOD + "names: {upstream: [\"fe80::53%nowhere0\"]}\n",
                "node.yaml:13: names.upstream[0]: \"fe80::53%nowhere0\": this host has no interface nowhere0 (ip address lists the available interfaces)");
        assertRejected(
                GOOD + "names: {upstream: [\"192.0.2.53%lo\"]}\n",
                "node.yaml:13: names.upstream[0]: \"192.0.2.53%lo\": only link-local addresses can specify an interface, as in fe80::1%eth0");
        assertRejected(
                GOOD + "names: {upstream: [dns.example]}\n",
                "node.yaml:13: names.upstream[0]: not an IP address: \"dns.example\" (like 10.0.0.2 or fd00::2)");
        assertRejected(
                GOOD + "names: {upstream: [\"192.0.2.53:0\"]}\n",
                "node.yaml:13: names.upstream[0]: \"192.0.2.53:0\": invalid port 0: expected 1 to 65535");
        assertRejected(
                GOOD + "names: {ttl: 1.5s}\n",
                "node.yaml:13: names: invalid TTL PT1.5S: expected whole seconds, up to one week");
        assertRejected(
                GOOD + "names: {ttl: 200h}\n", "node.yaml:13: names: invalid TTL 720000 s: expected 0 to 604800 s");
        assertRejected(
                GOOD + "names: {timeout: 1s}\n",
                "node.yaml:13: names: \"timeout\" requires \"upstream\": set both (e.g. upstream: [192.0.2.53])");
        assertRejected(
                GOOD + "names: {upstream: [192.0.2.53], timeout: 1m}\n",
                "node.yaml:13: names: invalid upstream timeout PT1M: expected 100 ms to 30 s");
    }
}
