package io.dunlin.cluster.state;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** A change to the cluster state. A command carries any new IDs, so that all managers apply it identically. */
public sealed interface Command {
    /**
     * Initializes a swarm. This must be the first command, and is rejected afterwards.
     *
     * @param swarm the swarm's ID
     * @param manager the node that initializes the swarm
     * @param root the root CA certificate, in PEM format
     * @param pools the address pools from which networks get their subnets
     * @param dataPathPort the default UDP port of the nodes' data path
     */
    record InitSwarm(String swarm, NodeEntry manager, String root, IpamConfig pools, int dataPathPort)
            implements Command {}

    /**
     * Adds a node whose join token has been verified. If its name is already in use, a suffix is appended.
     *
     * @param replaced the ID of a down node to replace, or an empty string for none. The new node inherits the replaced
     *     node's endpoint addresses
     */
    record AddNode(NodeEntry node, String replaced) implements Command {}

    /** Adds a {@linkplain TemporaryNodes temporary} worker whose join token has been verified. Requires format level 7. */
    record AddTemporaryNode(NodeEntry node) implements Command {}

    /** Removes a temporary node that has exited or vanished, and releases its addresses. Requires format level 7. */
    record RemoveTemporaryNode(String node) implements Command {}

    /** Rotates the keys that departed temporary nodes know, if there are any. Requires format level 7. */
    record RetireKeys() implements Command {}

    /** Stores a scoped token. Requires format level 8, or 11 if it reserves names, which the workers must support too. */
    record CreateToken(TokenEntry token) implements Command {}

    /** Adds a temporary worker that has presented the scoped token with the given ID. Requires format level 8. */
    record AddScopedNode(NodeEntry node, String token) implements Command {}

    /** Like {@link AddScopedNode}, for a worker that stays a member while its process is not running. Requires format level 11. */
    record AddStatefulScopedNode(NodeEntry node, String token) implements Command {}

    /** Moves a node from its scoped token to the one with the given ID, which it has presented. Requires format level 11. */
    record MoveToToken(String node, String token) implements Command {}

    /** Removes a scoped token and its nodes, and rotates the keys that they know. Requires format level 8. */
    record RevokeToken(String token) implements Command {}

    /** Turns on {@link ClusterState#requiresVerified}. Requires format level 8, which the workers must support too. */
    record RequireVerified() implements Command {}

    /** Sets {@link ClusterState#heartbeat}. Requires format level 9. */
    record SetHeartbeat(Duration period) implements Command {
        public SetHeartbeat {
            period = Heartbeat.check(period);
        }
    }

    /** Promotes a worker, or demotes a manager. */
    record SetRole(String node, Role role) implements Command {}

    record SetNode(String node, Availability availability, SortedMap<String, String> labels) implements Command {}

    /**
     * Replaces all settings of a node, unless it has been changed. Requires format level 7.
     *
     * @param expected the {@linkplain Revisions revision index} that the node must have
     */
    record UpdateNode(
            String node, long expected, Role role, Availability availability, SortedMap<String, String> labels)
            implements Command {}

    /** Records the highest state format level that a node's software version supports. */
    record SetLevel(String node, int level) implements Command {}

    /**
     * Removes a node permanently: its addresses are released, its certificate is no longer accepted, and the gossip and
     * data-path keys are rotated immediately.
     *
     * @param isForced whether to remove the node even if it is a manager
     */
    record RemoveNode(String node, boolean isForced) implements Command {}

    /** Rotates the join token of a role. Nodes that have already joined are not affected. */
    record RotateToken(Role role) implements Command {}

    /** Adds a trusted root CA certificate, in PEM format. */
    record AddRoot(String root) implements Command {}

    /** Removes a trusted root CA certificate. */
    record RemoveRoot(String root) implements Command {}

    /**
     * Starts a legacy root CA rotation, as used before state format level 6. All nodes obtain certificates from the new
     * root CA, after which the old root CA is no longer trusted. Requires format level 2.
     *
     * @param root the new root CA certificate, in PEM format
     * @param sealedKey the new root CA's private key, encrypted with the active root CA's key
     */
    record ReplaceRoot(String root, String sealedKey) implements Command {}

    /**
     * Announces the next root CA, so that managers fetch its private key from each other. Requires format level 6.
     *
     * @param root its certificate, in PEM format
     */
    record ProposeRoot(String root) implements Command {}

    /**
     * Records that a manager has stored the private key of the next root CA. Requires format level 6.
     *
     * @param isTrusted whether the manager has also applied the {@link RotateRoot}, and so trusts that root CA
     */
    record HoldsRoot(String node, String root, boolean isTrusted) implements Command {}

    /**
     * Starts the rotation to the proposed root CA. Unlike {@link ReplaceRoot}, this command contains nothing that the
     * old root CA's key can decrypt. Requires format level 6.
     *
     * @param replacedKey the ID of the secret encryption key that {@code secretsKey} replaces; empty if there is none
     */
    record RotateRoot(String root, String replacedKey, SealSecretsKey secretsKey) implements Command {}

    /**
     * Binds a public key, identified by its digest, to a node. Requires format level 6.
     *
     * @param presented the digest of the key that the node authenticated with
     */
    record BindKey(String node, String presented, String key) implements Command {}

    /**
     * Records that a node has switched to a certificate issued by the new root CA during a CA rotation. Requires format
     * level 2.
     */
    record Certified(String node) implements Command {}

    /** Sets the validity period of new node certificates. Requires format level 2. */
    record SetCertificateValidity(long seconds) implements Command {}

    /** Creates a network. A custom gateway or multicast requires format level 7, which the workers must support too. */
    record CreateNetwork(NetworkEntry network) implements Command {}

    /**
     * Removes an unused network.
     *
     * @param isForced whether to remove it even if endpoints are attached; its services must be removed first in either
     *     case
     */
    record RemoveNetwork(String network, boolean isForced) implements Command {}

    /**
     * Allocates addresses to an endpoint. An endpoint that already has addresses keeps them, unless different addresses
     * are requested.
     *
     * @param requested the requested addresses; if empty, one address is allocated in each subnet
     */
    record Attach(String network, String node, String endpoint, List<Address> requested) implements Command {
        public Attach {
            requested = List.copyOf(requested);
        }
    }

    record Detach(String network, String node, String endpoint) implements Command {}

    /** Creates a service. Requires format level 3 if it publishes ports. */
    record CreateService(ServiceEntry service) implements Command {}

    /**
     * Replaces the ports and settings of a service. It keeps its name, and its virtual IPs in the networks that it stays
     * in. Requires format level 3.
     *
     * @param expected the version that the service must have, or an empty string for any; see {@link #ifUnchanged}
     * @param switchesMode whether the service gains virtual IPs if it has none, or else loses them. Requires format level 7
     */
    record UpdateService(
            String service,
            List<PublishedPort> ports,
            SortedMap<String, String> settings,
            String expected,
            boolean switchesMode)
            implements Command {
        public UpdateService {
            ports = List.copyOf(ports);
        }

        public UpdateService(String service, List<PublishedPort> ports, SortedMap<String, String> settings) {
            this(service, ports, settings, "", false);
        }

        /**
         * Returns an update that gives a service the ports, settings and endpoint mode of {@code after}. It is rejected as
         * {@linkplain Outcome.Reason#STALE stale} if the service's ports or settings differ from those of {@code before}.
         * Below format level 7, the update is unconditional.
         */
        public static UpdateService ifUnchanged(ServiceEntry before, ServiceEntry after) {
            return new UpdateService(
                    before.id(), after.ports(), after.settings(), before.version(), before.hasVip() != after.hasVip());
        }

        /** Returns a service as this update requests it, before any port or virtual IP is allocated. */
        public ServiceEntry applyTo(ServiceEntry before) {
            return before.publish(ports).settings(settings).hasVip(before.hasVip() != switchesMode);
        }
    }

    record RemoveService(String service) implements Command {}

    /**
     * Sets the time of the next data-path key rotation, in milliseconds since the epoch, so that it survives leader
     * changes.
     */
    record ScheduleKeys(long dueMillis) implements Command {}

    /** Records a node's capacity for tasks. Requires format level 4. */
    record ReportCapacity(String node, NodeCapacity capacity) implements Command {}

    /**
     * Assigns new tasks to nodes, and marks other tasks for shutdown. Requires format level 4.
     *
     * @param after the number of scheduling plans that had been applied when this plan was computed; the plan is
     *     rejected as stale if that number has changed
     * @param stopped the IDs of the tasks to shut down
     * @param retired the tasks to move to the history without waiting for their nodes, as a map from task ID to the
     *     reason. Below format level 7, they are shut down instead
     * @param updates the service updates to apply together with the plan, before its tasks. If one is
     *     {@linkplain UpdateService#ifUnchanged stale}, so is the plan. If one is rejected for another reason, its
     *     service gives up that kind of rollback, so that it is not tried again, and its tasks are left as
     *     they are. Below format level 7, the updates are dropped
     */
    record PlanTasks(
            int after,
            List<TaskEntry> started,
            List<String> stopped,
            SortedMap<String, String> retired,
            List<UpdateService> updates)
            implements Command {
        public PlanTasks {
            started = List.copyOf(started);
            stopped = List.copyOf(stopped);
            retired = Collections.unmodifiableSortedMap(new TreeMap<>(retired));
            updates = List.copyOf(updates);
        }

        public PlanTasks(int after, List<TaskEntry> started, List<String> stopped) {
            this(after, started, stopped, new TreeMap<>(), List.of());
        }
    }

    /** Records the status that a node reports for its tasks. Requires format level 4. */
    record ReportTasks(String node, List<TaskReport> reports) implements Command {
        public ReportTasks {
            reports = List.copyOf(reports);
        }
    }

    /**
     * Stores the data encryption key for the swarm's secrets. Requires format level 5.
     *
     * @param id the key's ID, which distinguishes it from a key created concurrently by another manager
     * @param byRoot the wrapped copies of the key, indexed by root CA certificate. There is one copy for each root CA
     *     that the swarm trusts or is about to trust
     */
    record SealSecretsKey(String id, SortedMap<String, String> byRoot) implements Command {}

    /** Stores a secret. Requires format level 5, or 7 for labels, a config or registry credentials. */
    record CreateSecret(SecretEntry secret) implements Command {}

    /**
     * Replaces the labels of a secret or config, unless it has been changed. Requires format level 7.
     *
     * @param expected the {@linkplain Revisions revision index} that the secret must have
     */
    record UpdateSecret(String id, long expected, SortedMap<String, String> labels) implements Command {}

    /** Removes a secret that no service uses. Requires format level 5. */
    record RemoveSecret(String name) implements Command {}

    /** Raises the swarm's state format level, which enables the features of newer versions. */
    record RaiseLevel(int level) implements Command {}

    /** Returns the minimum {@linkplain ClusterState#level() state format level} that this command requires. */
    default int minLevel() {
        return switch (this) {
            case ReplaceRoot _, Certified _, SetCertificateValidity _ -> 2;
            case CreateService(var service) ->
                Math.max(
                        ServiceEntry.minLevel(service.settings()),
                        service.ports().isEmpty() ? 1 : 3);
            case CreateNetwork(var network) when network.isPlaintext() -> 10;
            case CreateToken(var token) when !token.names().isEmpty() -> 11;
            case AddStatefulScopedNode _, MoveToToken _ -> 11;
            case SetHeartbeat _ -> 9;
            case CreateToken _, AddScopedNode _, RevokeToken _, RequireVerified _ -> 8;
            case UpdateNode _, UpdateSecret _, AddTemporaryNode _, RemoveTemporaryNode _, RetireKeys _ -> 7;
            case UpdateService update ->
                Math.max(ServiceEntry.minLevel(update.settings()), update.switchesMode() ? 7 : 3);
            case CreateSecret(var secret)
            when !secret.isSecret() || !secret.labels().isEmpty() -> 7;
            case CreateNetwork(var network)
            when network.hasCustomGateway()
                    || network.hasMulticast()
                    || network.subnets().contains(NetworkEntry.ANY_IPV4) -> 7;
            case ReportCapacity _, PlanTasks _, ReportTasks _ -> 4;
            case SealSecretsKey _, CreateSecret _, RemoveSecret _ -> 5;
            case ProposeRoot _, HoldsRoot _, RotateRoot _, BindKey _ -> 6;
            default -> 1;
        };
    }

    /**
     * Returns whether this command must wait until the swarm has reached {@link ClusterState#MIN_LEVEL}. The others keep
     * nodes and their workloads running, revoke access, or repair the set of managers.
     */
    default boolean isUserChange() {
        return switch (this) {
            case CreateNetwork _, RemoveNetwork _, CreateService _, UpdateService _, RemoveService _ -> true;
            case SealSecretsKey _, CreateSecret _, UpdateSecret _, RemoveSecret _ -> true;
            case SetNode _, UpdateNode _, CreateToken _, RequireVerified _, SetHeartbeat _ -> true;
            case ProposeRoot _, SetCertificateValidity _ -> true;
            default -> false;
        };
    }

    /** Returns whether this command has fields that were added by format level 7. */
    default boolean hasExtensions() {
        return CommandExtensions.arePresent(this);
    }

    /** Returns this command without the optional fields that a swarm at the given format level does not support. */
    default Command atLevel(int level) {
        return level >= ClusterState.EXTENDED_LEVEL || !hasExtensions() ? this : CommandExtensions.remove(this);
    }
}
