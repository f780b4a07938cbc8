package io.dunlin.daemon;

import static java.util.Map.entry;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.dunlin.common.text.GoDuration;
import io.dunlin.gossip.GossipConfig;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointOptions;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeConfig;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.vxlan.wire.Cidr;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Named;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** An error quotes only a printable excerpt of its input. This module sees the parsers of all the others. */
class LongInputTest {
    private static final String LONG = "x".repeat(100_000);
    private static final List<String> INPUTS = List.of(
            LONG + "\n",
            "\u001b[2J\n" + LONG,
            "1:" + LONG + "\n",
            "::1:" + LONG + "\n",
            "1.2.3.4/" + LONG + "\n",
            "a=" + LONG + "\n");

    static Stream<Named<Function<String, Object>>> parsers() {
        Map<String, Function<String, Object>> all = Map.ofEntries(
                entry("node", NodeConfig::named),
                entry("data path", NodeConfig.named("a")::dataPath),
                entry("seed", NodeConfig.named("a")::join),
                entry("member", GossipConfig::named),
                entry("host and port", text -> HostPort.parse(text, 1)),
                entry("network", NetworkSpec::named),
                entry("subnet", NetworkSpec.named("a")::subnet),
                entry("endpoint", EndpointSpec::named),
                entry("address", EndpointSpec.named("a")::address),
                entry("device", EndpointSpec.named("a")::device),
                entry("route", EndpointSpec.named("a")::route),
                entry("backend", EndpointSpec.named("a")::service),
                entry("label key", text -> EndpointOptions.DEFAULT.label(text, "a")),
                entry("label value", text -> EndpointOptions.DEFAULT.label("a", text)),
                entry("service", ServiceSpec::named),
                entry("virtual IP", ServiceSpec.named("a")::vip),
                entry("service port", ServicePort::parse),
                entry("strategy", Strategy::parse),
                entry("health check", HealthCheck::parse),
                entry("published port", PublishedPort::parse),
                entry("rule", AccessPolicy::allowFrom),
                entry("duration", GoDuration::parse),
                entry("IP address", IpAddress::parse),
                entry("CIDR", Cidr::parse),
                entry("MAC address", MacAddress::parse));
        return all.entrySet().stream().map(each -> Named.of(each.getKey(), each.getValue()));
    }

    @ParameterizedTest
    @MethodSource("parsers")
    void theErrorIsOneShortLine(Function<String, Object> parser) {
        for (String input : INPUTS) {
            Throwable error = catchThrowable(() -> parser.apply(input));
            assertThat(error).isInstanceOf(IllegalArgumentException.class);
            String message = String.valueOf(error.getMessage());
            assertThat(message.length()).isLessThan(1000);
            assertThat(message).doesNotContainPattern("\\p{Cntrl}");
        }
    }
}
