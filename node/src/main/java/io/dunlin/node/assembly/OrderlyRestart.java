package io.dunlin.node.assembly;

import io.dunlin.common.log.PrintableLog;
import io.dunlin.lb.Backend;
import io.dunlin.lb.internal.SavedFlow;
import io.dunlin.node.local.PrivateFile;
import io.dunlin.node.network.endpoints.Attachment;
import io.dunlin.node.packet.path.ServiceFlows;
import io.dunlin.node.runtime.NodeEnvironment;
import io.dunlin.node.state.peers.ClusterMember;
import io.dunlin.node.state.peers.NetworkAddress;
import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.node.state.records.ServiceRole;
import io.dunlin.node.state.services.FlowsFile;
import io.dunlin.vxlan.wire.Vni;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the connections of the workloads that outlive a node while it restarts (docs/adr/0150). The node tells its peers, which
 * keep their flows to its backends, and leaves the flows of its own clients to its next run.
 *
 * @param file where the flows are left, or null if the node has no files
 */
record OrderlyRestart(
        NodeEnvironment env, ServiceFlows shared, @Nullable Path file) {
    private static final PrintableLog LOG = PrintableLog.of(OrderlyRestart.class);

    /** How often the peers are asked whether they have the announcement. Each round takes at most about 100 ms. */
    private static final int MAX_ROUNDS = 10;

    /** Takes over the flows of the previous run. Call this before any endpoint is attached. */
    void inheritFlows() {
        if (file == null || !Files.exists(file)) {
            return;
        }
        try {
            Optional<byte[]> content = new PrivateFile(file, FlowsFile.MAX_BYTES).read();
            Files.deleteIfExists(file); // After a crash of this run, these flows would be out of date.
            List<SavedFlow> saved = content.isPresent() ? FlowsFile.decode(content.get()) : List.of();
            saved.forEach(flow -> shared.networks().add(flow.path().vni()));
            shared.flows().inherit(saved, deadline());
        } catch (IOException e) {
            LOG.warn(
                    "node {}: earlier connections to virtual IPs are reset, because {} cannot be read: {}",
                    env.name(),
                    file,
                    e.getMessage());
        }
    }

    /** Resumes the inherited flows whose backends have just been published. */
    void resumeFlows() {
        shared.flows().resume(shared.table().getAcquire(), env.nanoClock().getAsLong());
    }

    /** Makes the peers send new connections to other backends, and wait for these. */
    void announce(ClusterMember member, List<Attachment> surviving) {
        boolean hasBackends = false;
        for (Attachment endpoint : surviving) {
            EndpointRecord record = endpoint.record();
            ServiceRole role = record.role();
            if (role != null && role.state() == Backend.State.HEALTHY && !endpoint.isCutOff()) {
                member.announce(endpoint.name(), record.withServices(role.restarting(), record.additionalServices()));
                hasBackends = true;
            }
        }
        try {
            for (int round = 0; hasBackends && round < MAX_ROUNDS; round++) {
                if (!member.synchronize().containsValue(false)) {
                    return;
                }
            }
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt(); // The peers then learn of the restart as they do after a crash.
        }
    }

    /** Stores the flows of the surviving clients, which would otherwise be reset with their services. */
    void leaveFlows(List<Attachment> surviving) {
        if (file == null) {
            return;
        }
        Set<NetworkAddress> clients = surviving.stream()
                .map(Attachment::record)
                .flatMap(record -> record.addresses().stream().map(each -> new NetworkAddress(record.vni(), each)))
                .collect(Collectors.toSet());
        List<SavedFlow> saved = shared.flows()
                .suspend(
                        shared.table().getAcquire(),
                        (vni, client) -> clients.contains(new NetworkAddress(new Vni(vni), client)),
                        FlowsFile.MAX_FLOWS,
                        deadline());
        if (saved.size() >= FlowsFile.MAX_FLOWS) {
            LOG.warn(
                    "node {}: only {} connections to virtual IPs survive a restart: any others are reset",
                    env.name(),
                    saved.size());
        }
        try {
            if (!saved.isEmpty()) {
                new PrivateFile(file, FlowsFile.MAX_BYTES).write(FlowsFile.encode(saved));
            }
        } catch (IOException e) {
            LOG.warn(
                    "node {}: {} connections to virtual IPs will be reset: {}",
                    env.name(),
                    saved.size(),
                    e.getMessage());
        }
    }

    private long deadline() {
        return env.nanoClock().getAsLong() + ServiceRole.RESTART_TIME.toNanos();
    }
}
