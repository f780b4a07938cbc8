package io.dunlin.daemon.handlers;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.NodeUnderControl;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.NodeOptions;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.ServiceSpec;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a command is refused if its rules would not survive a restart. */
class UnstorableRulesTest extends NodeUnderControl {
    private String request(String fields) {
        return ask(("{" + fields + "}\n").replace('\'', '"'));
    }

    @ParameterizedTest
    @CsvSource({"false, state=DIR", "true, make the directory writable"})
    void rulesAreRefusedAndOtherChangesAreNot(boolean hasFile, String remedy) throws IOException {
        server.close();
        node.close();
        Path unwritable = Files.createFile(directory.resolve("file")).resolve("n.policies");
        node = OverlayNode.start(
                node.config(), hasFile ? NodeOptions.DEFAULT.policyFile(unwritable) : NodeOptions.DEFAULT);
        server = ControlServer.start(Supervisor.standalone(), requests(node, false), path);
        OverlayNetwork network =
                node.network(NetworkSpec.named("backend").vni(7).subnet("10.0.0.0/24"));
        network.service(ServiceSpec.named("db"));

        assertThat(request("'ask':'create-service','service':{'name':'web'},'allowFrom':['api']"))
                .contains(remedy);
        assertThat(request("'ask':'update-service','service':'db','allowFrom':['api']"))
                .contains(remedy);
        assertThat(request("'ask':'update-service','service':'db','allowFromAdd':['api']"))
                .contains(remedy);
        assertThat(network.policies().all()).isEmpty();
        assertThat(network.services().own("web")).isEmpty();

        assertThat(request("'ask':'update-service','service':'db','allowAll':true"))
                .doesNotContain(remedy);
        request("'ask':'create-service','service':{'name':'web'}");
        assertThat(network.services().own("web")).isPresent();
    }
}
