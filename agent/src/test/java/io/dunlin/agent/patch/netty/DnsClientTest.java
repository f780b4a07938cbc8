package io.dunlin.agent.patch.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class DnsClientTest {
    private static final InetAddress IPV4 = IpAddress.parse("10.0.0.2").toInetAddress();
    private static final InetAddress IPV6 = IpAddress.parse("fd00::2").toInetAddress();
    private static final Map<String, List<InetAddress>> NAMES =
            Map.of("both", List.of(IPV4, IPV6), "old", List.of(IPV4), "idle", List.of());

    private static final int RESOLVE = 0;
    private static final int HOSTS_FILE_ENTRIES = 3;

    public enum Types {
        IPV4_ONLY,
        IPV6_ONLY,
        IPV4_PREFERRED,
        IPV6_PREFERRED
    }

    public record Resolver(Types resolvedAddressTypes) {}

    @Test
    void theResolversAddressTypesSelectAndOrderTheAddresses() throws IOException {
        assertThat(call(HOSTS_FILE_ENTRIES, Types.IPV4_ONLY, "both")).isEqualTo(List.of(IPV4));
        assertThat(call(HOSTS_FILE_ENTRIES, Types.IPV6_ONLY, "both")).isEqualTo(List.of(IPV6));
        assertThat(call(HOSTS_FILE_ENTRIES, Types.IPV4_PREFERRED, "both")).isEqualTo(List.of(IPV4, IPV6));
        assertThat(call(HOSTS_FILE_ENTRIES, Types.IPV6_PREFERRED, "both")).isEqualTo(List.of(IPV6, IPV4));
    }

    @Test
    void anOverlayNameWithoutASuitableAddressFailsBeforeAnyQuery() throws IOException {
        assertThatExceptionOfType(UnknownHostException.class)
                .isThrownBy(() -> call(RESOLVE, Types.IPV4_PREFERRED, "idle"));
        assertThatExceptionOfType(UnknownHostException.class).isThrownBy(() -> call(RESOLVE, Types.IPV6_ONLY, "old"));
        assertThat(call(RESOLVE, Types.IPV6_ONLY, "elsewhere")).isNull();
    }

    private static @Nullable Object call(int hook, Types types, String name) throws IOException {
        var client = new DnsClient(
                asked -> Optional.ofNullable(NAMES.get(asked)),
                (asked, problem) -> new UnknownHostException(asked + ": " + problem));
        return client.hooks().get(hook).call(new Object[] {new Resolver(types), name});
    }
}
