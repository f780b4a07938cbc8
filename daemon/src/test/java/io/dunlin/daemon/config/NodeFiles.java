package io.dunlin.daemon.config;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.overlay.input.BadInput;

/** Sample configuration files for the tests of this package, and an assertion for rejected files. */
final class NodeFiles {
    static final String GOOD = """
            node: host1
            dataPath: {address: 192.168.39.1, port: 4789, mtu: 1500, socket: auto}
            control: /run/dunlin/host1.sock
            networks:
              - name: backend
                vni: 4096
                subnets: [10.0.0.0/24, "fd00:a::/64"]
                mtu: 1450
                endpoints:
                  - {name: web.1, addresses: [10.0.0.2, "fd00:a::2"], namespace: /run/netns/web1, device: eth0, routes: [0.0.0.0/0]}
                plaintext: true
                remotes: [{name: web.2, addresses: [10.0.0.3], vtep: 192.168.39.2, mac: "02:42:0a:00:00:03"}]
            """;

    static final String SHORT = """
            node: host1
            dataPath: {address: 192.168.39.1}
            """;

    private NodeFiles() {}

    static void assertRejected(String text, String message) {
        assertThatThrownBy(() -> NodeFile.parse("node.yaml", text))
                .isInstanceOf(BadInput.class)
                .hasMessage(message);
    }
}
