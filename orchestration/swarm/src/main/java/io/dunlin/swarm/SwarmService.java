package io.dunlin.swarm;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.ServiceStatus.BackendStatus;
import io.dunlin.vxlan.wire.IpAddress;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A snapshot of a swarm service's state. Only the library implements this interface, and later versions may add
 * methods.
 */
public interface SwarmService {
    /**
     * The service's presence in one network.
     *
     * @param name the network's name
     * @param aliases the service's further names in this network
     * @param vips the service's virtual IPs in this network; empty in DNS round-robin mode
     */
    record Network(String name, List<String> aliases, List<IpAddress> vips) {
        public Network {
            aliases = List.copyOf(aliases);
            vips = List.copyOf(vips);
        }
    }

    String id();

    /** Returns the name of the service's own network, which is the first of its {@link #networks}. */
    String network();

    /** Returns the service's specification, including its allocated virtual IPs. */
    ServiceSpec spec();

    /** Returns the published ports, including the port numbers that the managers assigned. */
    List<PublishedPort> published();

    /**
     * Returns the task specification, or empty if the swarm runs no tasks for this service and its backends are
     * attached externally.
     */
    Optional<TaskSpec> tasks();

    /** Returns the desired replica count and placement. Meaningful only if {@link #tasks} is present. */
    Replicas replicas();

    /** Returns the number of running tasks. */
    int running();

    /**
     * Returns the number of running tasks that have failed twice in a row, and have not run for a minute since. Only managers
     * have this information.
     *
     * @since 0.9.0
     */
    int crashLooping();

    /**
     * Returns why some tasks cannot be scheduled, or an empty string if all can. Only managers have this information.
     */
    String waitsFor();

    /**
     * Returns the parse error if the service's stored settings are unreadable, or an empty string otherwise. A service
     * with unreadable settings can be listed and removed, but not updated or scheduled. The other methods return
     * default values for those settings.
     */
    String error();

    /**
     * Returns the nodes that announce this service, as seen by the queried node. That node must have joined the
     * service's network. In a swarm of more than 32 nodes, these are the live nodes that have an address in that network.
     */
    List<String> nodes();

    /**
     * Returns the service's backends, as seen by the queried node. That node must have joined the service's network.
     */
    List<BackendStatus> backends();

    /** Returns all networks of the service. */
    List<Network> networks();

    Map<String, String> labels();

    /** Returns the number of tasks that should be running, or for a job the number that should complete. */
    int desired();

    /** Returns the number of tasks of a job's current run that have exited with code 0. */
    int completed();

    /** Returns the status of the latest rolling update, or empty if there has been none. Only managers have it. */
    Optional<UpdateStatus> update();

    /** Returns the service's {@linkplain ServiceDefinition#annotations(Map) annotations}. Only managers have them. */
    Map<String, String> annotations();

    /** Returns the service's revision. Only managers have it. */
    Revision revision();

    /**
     * Returns the definition that the service had before its last update, or empty if it has not been updated or has
     * been rolled back automatically. Only managers have it.
     */
    Optional<ServiceDefinition> previous();

    /**
     * Returns when the task specification was last replaced, which starts another run of a job, or empty if it never was.
     * Only managers have it.
     */
    Optional<Instant> tasksChanged();

    /** Returns the rules that say who may call the service. */
    AccessPolicy policy();

    /** Returns the service's settings. */
    default ServiceDefinition definition() {
        ServiceDefinition plain = ServiceDefinition.of(spec())
                .network(network())
                .published(published())
                .labels(labels())
                .policy(policy())
                .annotations(annotations());
        return tasks().map(plain::tasks).map(each -> each.replicas(replicas())).orElse(plain);
    }
}
