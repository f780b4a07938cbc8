package io.dunlin.node.edge.dns;

import static io.dunlin.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.background.ErrorLog;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NamespaceFilesTest {
    @Test
    void aFileThatCannotBeWrittenIsReportedAndWrittenLater(@TempDir Path root) throws IOException {
        var errors = new ErrorLog("host1");
        var files = new NamespaceFiles(
                new NamespaceResolvConf(root, "host1"),
                "owner",
                errors,
                Supervisor.standalone().timer("retries"));
        Path obstacle = Files.createFile(root.resolve("web"));
        try {
            EndpointSpec endpoint = EndpointSpec.named("web").namespace("/run/netns/web");
            files.attached(new Vni(4096), endpoint, List.of(IpAddress.parse("10.0.0.1")), List.of());
            assertThat(errors.current()).containsKey("no resolv.conf for namespace web");

            Files.delete(obstacle);

            await(() -> errors.current().isEmpty());
            assertThat(root.resolve("web/resolv.conf")).content().contains("nameserver 10.0.0.1");
        } finally {
            files.close();
        }
    }
}
