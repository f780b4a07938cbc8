package io.dunlin.agent.node;

import io.dunlin.common.threads.Supervisor;
import io.dunlin.daemon.web.StatusSite;
import io.dunlin.daemon.web.WebServer;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.Problem;
import io.dunlin.overlay.attach.Member;
import io.dunlin.overlay.input.BadInput;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * What the JVM's status port reports. The port opens before the node starts, so that a JVM that waits for its peers is
 * not restarted for it.
 *
 * @param modules loads a JDK module on demand, and returns whether the runtime has it
 */
record AgentStatus(Member member, Predicate<String> modules) implements StatusSite.Program {
    static final String METRICS_MODULE = "jdk.management";
    static final String NO_METRICS = "metrics need the module " + METRICS_MODULE + ", which this Java runtime lacks";

    /** Opens the port, until the member is closed. */
    void open(Supervisor supervisor, HostPort listen) throws IOException {
        try {
            WebServer server = StatusSite.serve(supervisor, listen, this);
            member.own(server::close);
        } catch (BadInput e) {
            throw new BadInput("cannot open the status port " + e.getMessage() + ": choose another status-port", e);
        }
    }

    @Override
    public List<Problem> problems() {
        return member.running().map(parts -> parts.node().health().problems()).orElse(List.of());
    }

    @Override
    public Optional<String> whyNotReady() {
        return member.readiness().whyNotReady();
    }

    @Override
    public String metrics(TextFormat format) {
        Member.Attached parts = member.running().orElseThrow(() -> new BadInput("the node is starting"));
        if (!modules.test(METRICS_MODULE)) {
            throw new BadInput(NO_METRICS);
        }
        return new Exposition(parts.node()).text(format);
    }
}
