package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.api.ControlServer;
import io.dunlin.daemon.api.Route;
import io.dunlin.daemon.api.RouteTable;
import io.dunlin.daemon.api.reply.NodesReply;
import io.dunlin.daemon.api.request.MemberRequests.RemoveNode;
import io.dunlin.daemon.api.request.MemberRequests.UpdateNode;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the line ends and paths of Unix")
class NodeCommandTest {
    /** Returns a reply with one node of the given role. */
    private static NodesReply reply(String role) {
        return new NodesReply(List.of(new NodesReply.Node(
                "id", "host2", false, "ready", "active", role, "", "", Map.of(), "", "", "", "", "", Map.of(), false,
                false)));
    }

    @ParameterizedTest
    @CsvSource({
        "demote, worker, true",
        "update --role worker, worker, true",
        "rm --force, manager, true",
        "rm, worker, false",
        "promote, manager, false",
        "update --availability drain, manager, false"
    })
    void takingAManagersRoleAdvisesRotatingTheRootCa(
            String command, String role, boolean advises, @TempDir Path directory) throws IOException {
        Path socket = directory.resolve("node.sock");
        var out = new StringWriter();
        var err = new StringWriter();
        try (var _ = ControlServer.start(
                Supervisor.standalone(),
                RouteTable.of(
                        Route.of(UpdateNode.class, _ -> reply(role)), Route.of(RemoveNode.class, _ -> reply(role))),
                socket)) {
            String[] arguments = ("node " + command + " host2 --control " + socket).split(" ");
            assertThat(Main.run(new PrintWriter(out, true), new PrintWriter(err, true), arguments))
                    .isZero();
        }
        assertThat(err.toString().contains("swarm ca --rotate")).isEqualTo(advises);
        assertThat(out.toString()).contains("host2").doesNotContain("--rotate");
    }
}
