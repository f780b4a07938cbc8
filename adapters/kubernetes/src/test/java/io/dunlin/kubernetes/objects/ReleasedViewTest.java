package io.dunlin.kubernetes.objects;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Checks that a view that a release has saved is read without loss. */
class ReleasedViewTest {
    /** {@code SavedView.save} of release 0.6.0 wrote this file from {@link #objects}. It has every field of version 1. */
    private static final Path VERSION_1 = Path.of("../../testing/compatibility/released/0.6.0/state/pod/view");

    static Map<Resource, List<ApiObject>> objects() throws IOException {
        InetAddress ipv4 = InetAddress.getByName("10.96.0.5");
        InetAddress ipv6 = InetAddress.getByName("fd00:96::5");
        var web = new Service(
                "web", List.of(ipv4, ipv6), List.of(), List.of(), List.of(new Port("http", 80)), true, 600, false);
        var headless = new Service("db", List.of(), List.of(), List.of(), List.of(new Port("", 5432)), false, 0, true);
        var slice = new EndpointSlice(
                "web-x7k2p",
                "web",
                List.of(new Port("http", 8080)),
                List.of(
                        endpoint(1, true, true, false, List.of("node-a"), List.of("zone-b")),
                        endpoint(2, false, true, true, List.of(), List.of()),
                        endpoint(3, false, false, false, List.of(), List.of())));
        return Map.of(Resource.services("shop"), List.of(web, headless), Resource.slices("shop"), List.of(slice));
    }

    private static Endpoint endpoint(
            int n, boolean isReady, boolean isServing, boolean isTerminating, List<String> nodes, List<String> zones)
            throws IOException {
        return new Endpoint(
                InetAddress.getByName("10.244.0." + n),
                "uid-" + n,
                "web-" + n,
                "node-" + n,
                "zone-" + n,
                isReady,
                isServing,
                isTerminating,
                nodes,
                zones);
    }

    @Test
    void readsTheViewOfRelease060() throws IOException {
        Map<Resource, List<ApiObject>> expected = objects();

        assertThat(SavedView.read(Files.newInputStream(VERSION_1), expected.keySet()))
                .isEqualTo(expected);
    }
}
