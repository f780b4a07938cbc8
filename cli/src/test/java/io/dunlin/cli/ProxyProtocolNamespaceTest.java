package io.dunlin.cli;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.testkit.NamespaceLab;
import io.dunlin.testkit.Program;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests the PROXY protocol with HAProxy in front of a published port and nginx behind it. The client connects either to
 * HAProxy or directly to the port:
 * <pre>
 * h1 manager, nginx   h2 no workload, ingress  balancer 203.0.113.20, HAProxy   client 203.0.113.10
 *      └── 192.168.39.0/24 ──┴─────────────────────────┴───────────────────────────────┘
 * </pre>
 */
@Tag("slow")
class ProxyProtocolNamespaceTest {
    private static final String BALANCER = "balancer";
    private static final String BALANCER_ADDRESS = "203.0.113.20";
    private static final int RESET = 56; // curl's exit code

    private SwarmLab swarm;
    private NamespaceLab lab;

    @TempDir
    private Path directory;

    @BeforeEach
    void setUp() throws IOException {
        swarm = SwarmLab.start(directory, "curl", "haproxy", "nginx");
        lab = swarm.namespaces();
        lab.host(BALANCER, BALANCER_ADDRESS + "/24");
        lab.ip(BALANCER, "route", "add", "192.168.39.0/24", "dev", NamespaceLab.UNDERLAY);
    }

    @AfterEach
    void tearDown() {
        if (swarm != null) {
            swarm.close();
        }
    }

    /**
     * Starts nginx as a backend that expects a PROXY header on port 80 and none on port 81. It responds with the
     * addresses in the header and the address of its TCP peer.
     */
    private void serve() throws IOException {
        Path configuration =
                Files.writeString(directory.resolve("nginx.conf"), """
                user root;
                daemon off;
                worker_processes 1;
                pid DIRECTORY/pid;
                error_log DIRECTORY/errors;
                events {}
                http {
                    log_format caller "$proxy_protocol_addr";
                    access_log DIRECTORY/access caller;
                    client_body_temp_path DIRECTORY/body;
                    server {
                        listen 80 proxy_protocol;
                        location / {return 200 "$proxy_protocol_addr $proxy_protocol_server_addr:$proxy_protocol_server_port $remote_addr";}
                    }
                    server {
                        listen 81;
                        location / {return 200 "$remote_addr";}
                    }
                }
                """.replace("DIRECTORY", directory.toString()));
        lab.start(swarm.host(1).workload(), "nginx", "-p", directory.toString(), "-c", configuration.toString());
        swarm.attach(1, "web.1", "web");
    }

    /**
     * Starts HAProxy, which forwards ports 8001 and 8002 to the given ports of the second host, with a PROXY header of
     * version 1 and 2 respectively.
     */
    private void startHaproxy(int first, int second) throws IOException {
        Path configuration = Files.writeString(
                directory.resolve("haproxy.cfg"), """
                defaults
                    mode tcp
                    timeout connect 5s
                    timeout client 20s
                    timeout server 20s
                listen first
                    bind :8001
                    server node HOST:%d send-proxy
                listen second
                    bind :8002
                    server node HOST:%d send-proxy-v2
                """.formatted(first, second).replace("HOST", Machine.address(2)));
        lab.start(BALANCER, "haproxy", "-db", "-f", configuration.toString());
    }

    private Program.Result curl(String from, String address, int port) {
        return lab.run(from, "curl", "--silent", "--max-time", "15", "http://" + address + ":" + port + "/");
    }

    private String answer(String address, int port) {
        await(swarm::logTails, () -> curl(SwarmLab.CLIENT, address, port).status() == 0);
        return curl(SwarmLab.CLIENT, address, port).orFail().output();
    }

    @Test
    void nginxSeesTheClientAddressThroughTheNodeAndThroughHaproxy() throws IOException {
        String trusting = ",balancer=" + BALANCER_ADDRESS;
        Machine manager = swarm.host(1);
        manager.command("network", "create", "--attachable", "--subnet", "10.1.0.0/24", "backend");
        manager.command("service", "create", "--network", "backend", "--publish", "8080:81", "web");
        for (String port : List.of(
                "published=8081,target=80,proxy=v1",
                "published=8082,target=80,proxy=v2,snat=true",
                "published=8083,target=81" + trusting,
                "published=8084,target=80,proxy=v2" + trusting)) {
            manager.command("service", "update", "--publish-add", port, "web");
        }
        assertThat(manager.command("service", "inspect", "--format", "json", "web"))
                .contains("\"PublishedPort\":8080,\"PublishMode\":\"ingress\"},")
                .contains("\"PublishedPort\":8082,\"PublishMode\":\"ingress\",\"proxy\":\"v2\",\"snat\":true},")
                .contains("\"PublishedPort\":8083,\"PublishMode\":\"ingress\",\"balancers\":[\"203.0.113.20/32\"]}");
        serve();
        startHaproxy(8083, 8084);
        String node = Machine.address(2);
        assertThat(answer(node, 8080)).isEqualTo(SwarmLab.CLIENT_ADDRESS);
        assertThat(answer(node, 8081))
                .isEqualTo(SwarmLab.CLIENT_ADDRESS + " " + node + ":8081 " + SwarmLab.CLIENT_ADDRESS);
        assertThat(answer(node, 8082)).startsWith(SwarmLab.CLIENT_ADDRESS + " " + node + ":8082 10.1.0.");
        assertThat(answer(BALANCER_ADDRESS, 8001)).isEqualTo(SwarmLab.CLIENT_ADDRESS);
        assertThat(answer(BALANCER_ADDRESS, 8002))
                .isEqualTo(SwarmLab.CLIENT_ADDRESS + " " + BALANCER_ADDRESS + ":8002 " + SwarmLab.CLIENT_ADDRESS);
        assertThat(Files.readAllLines(directory.resolve("access"))).contains(SwarmLab.CLIENT_ADDRESS);
        assertThat(answer(node, 8083))
                .as("a direct connection that bypasses the balancer")
                .isEqualTo(SwarmLab.CLIENT_ADDRESS);
        assertThat(curl(BALANCER, node, 8083).status())
                .as("a balancer without a header")
                .isEqualTo(RESET);
    }
}
