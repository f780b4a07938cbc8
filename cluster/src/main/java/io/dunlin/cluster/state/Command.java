package io.dunlin.cluster.state;

import io.dunlin.ipam.Address;
import io.dunlin.ipam.IpamConfig;
import java.util.List;
import java.util.SortedMap;

/** A change that managers are asked for. New identifiers come with it, so that all managers make the same. */
public sealed interface Command {
    /**
     * Begins a swarm. The first command of all, and refused after that.
     *
     * @param swarm its id
     * @param manager the node that begins it
     * @param root certificate that the nodes' own are signed with, as PEM
     * @param pools where subnets come from
     * @param dataPathPort the UDP port of nodes that choose none
     */
    record Found(String swarm, NodeEntry manager, String root, IpamConfig pools, int dataPathPort) implements Command {}

    /**
     * A node joined, whose token was checked. If another node has its name, its own gets an ending.
     *
     * @param replaced the id of an entry that is down and whose place the node takes, with its endpoints' addresses; empty: none
     */
    record AddNode(NodeEntry node, String replaced) implements Command {}

    /** Promotes a worker, or demotes a manager. */
    record SetRole(String node, Role role) implements Command {}

    record SetNode(String node, Availability availability, SortedMap<String, String> labels) implements Command {}

    /** A node runs another version of the program. */
    record SetLevel(String node, int level) implements Command {}

    /**
     * Removes a node for good. Its addresses are free, its certificate is worth nothing any more, and keys are to turn at once.
     *
     * @param isForced also a manager
     */
    record RemoveNode(String node, boolean isForced) implements Command {}

    /** Makes the tokens worthless that nodes of this role joined with so far. Nodes that joined stay. */
    record TurnToken(Role role) implements Command {}

    /** Trusts one more root certificate, as PEM. */
    record AddRoot(String root) implements Command {}

    /** Trusts it no more. */
    record RemoveRoot(String root) implements Command {}

    /**
     * Replaces the root: all nodes get certificates of the next one, and then nobody trusts the one before. Of level 2.
     *
     * @param root certificate, as PEM
     * @param sealedKey its key, as only who has the key of the root in use can read it
     */
    record ReplaceRoot(String root, String sealedKey) implements Command {}

    /**
     * Announces the next root CA, so that managers fetch its private key from each other. Of level 6.
     *
     * @param root its certificate, as PEM
     */
    record ProposeRoot(String root) implements Command {}

    /**
     * A manager has stored the private key of the next root CA. Of level 6.
     *
     * @param isTrusted whether it has also applied the {@link RotateRoot}, and so trusts that root
     */
    record HoldsRoot(String node, String root, boolean isTrusted) implements Command {}

    /**
     * Starts the rotation to the proposed root CA. Unlike {@link ReplaceRoot}, it holds nothing that the old root's key
     * opens. Of level 6.
     *
     * @param replacedKey the id of the secrets' key that {@code secretsKey} was derived from; empty if there is none
     */
    record RotateRoot(String root, String replacedKey, SealSecretsKey secretsKey) implements Command {}

    /**
     * Records a public key as a node's own, by its digest. Of level 6.
     *
     * @param shown the key that the node authenticated with
     */
    record BindKey(String node, String shown, String key) implements Command {}

    /** A node got a certificate of the next root. Of level 2. */
    record Certified(String node) implements Command {}

    /** How long the certificates hold that nodes get from now on. Of level 2. */
    record SetCertificateLife(long seconds) implements Command {}

    record CreateNetwork(NetworkEntry network) implements Command {}

    /**
     * Removes a network that nobody uses.
     *
     * @param isForced also where endpoints are attached; services have to go first all the same
     */
    record RemoveNetwork(String network, boolean isForced) implements Command {}

    /**
     * Grants addresses to an endpoint: the same as before, if it has some.
     *
     * @param wanted none: one of each subnet
     */
    record Attach(String network, String node, String endpoint, List<Address> wanted) implements Command {
        public Attach {
            wanted = List.copyOf(wanted);
        }
    }

    record Detach(String network, String node, String endpoint) implements Command {}

    /** Makes a service. Of level 3 if it publishes ports. */
    record CreateService(ServiceEntry service) implements Command {}

    /** The same service with other ports and settings. It keeps its network, its name and its virtual IPs. Of level 3. */
    record UpdateService(String service, List<PublishedPort> ports, SortedMap<String, String> settings)
            implements Command {
        public UpdateService {
            ports = List.copyOf(ports);
        }
    }

    record RemoveService(String service) implements Command {}

    /** When keys turn next, in milliseconds since 1970. It outlives every change of leader. */
    record ScheduleKeys(long dueMillis) implements Command {}

    /** A node says what it offers to tasks. Of level 4. */
    record OfferTasks(String node, TaskMeans means) implements Command {}

    /**
     * Gives nodes further tasks, and has others end. Of level 4.
     *
     * @param after the number of plans before this one: it was made without knowing of later ones
     * @param ended ids of tasks that are wanted no more
     */
    record PlanTasks(int after, List<TaskEntry> begun, List<String> ended) implements Command {
        public PlanTasks {
            begun = List.copyOf(begun);
            ended = List.copyOf(ended);
        }
    }

    /** A node says what has become of its tasks. Of level 4. */
    record ReportTasks(String node, List<TaskReport> reports) implements Command {
        public ReportTasks {
            reports = List.copyOf(reports);
        }
    }

    /**
     * Keeps the key of the swarm's secrets. Of level 5.
     *
     * @param id tells this key from one that another manager made at the same time
     * @param byRoot the key, sealed by each root that the swarm trusts or is about to, by the roots' certificates
     */
    record SealSecretsKey(String id, SortedMap<String, String> byRoot) implements Command {}

    /** Keeps a secret. Of level 5. */
    record CreateSecret(SecretEntry secret) implements Command {}

    /** Removes a secret that no service uses. Of level 5. */
    record RemoveSecret(String name) implements Command {}

    /** Has the swarm use what only newer programs know. */
    record RaiseLevel(int level) implements Command {}

    /** The lowest {@linkplain ClusterState#level() format level} of a swarm that may have this command in its log. */
    default int leastLevel() {
        return switch (this) {
            case ReplaceRoot _, Certified _, SetCertificateLife _ -> 2;
            case CreateService(var service)
            when !ServiceEntry.secrets(service.settings()).isEmpty() -> 5;
            case UpdateService update
            when !ServiceEntry.secrets(update.settings()).isEmpty() -> 5;
            case CreateService(var service) ->
                service.hasTasks() ? 4 : service.ports().isEmpty() ? 1 : 3;
            case UpdateService(String _, List<PublishedPort> _, var settings) ->
                settings.containsKey(ServiceEntry.RUN) ? 4 : 3;
            case OfferTasks _, PlanTasks _, ReportTasks _ -> 4;
            case SealSecretsKey _, CreateSecret _, RemoveSecret _ -> 5;
            case ProposeRoot _, HoldsRoot _, RotateRoot _, BindKey _ -> 6;
            default -> 1;
        };
    }
}
