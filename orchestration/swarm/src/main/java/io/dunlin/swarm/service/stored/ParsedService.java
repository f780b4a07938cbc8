package io.dunlin.swarm.service.stored;

import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceEntry.Attachment;
import io.dunlin.cluster.state.ServiceVersions;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.DesiredTasks;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * A service's entry with its parsed settings. Each part is parsed when it is first needed, so a worker never parses
 * what only managers use. Thread-safe.
 *
 * <p>A part can be unreadable, because an earlier release committed values that it could not read back, or a later
 * release wrote values that this one does not support. Each part fails separately.
 */
public final class ParsedService {
    /** The placeholder for an unreadable task specification. */
    public static final TaskSpec UNREADABLE_TASK = TaskSpec.of("unknown", "(unreadable)");

    private final ServiceEntry entry;
    private final Map<Attachment, ServiceSpec> specs = new ConcurrentHashMap<>();
    private final Supplier<DesiredTasks> desired;
    private final Supplier<Reading> reading = once(this::read);
    private final Supplier<Optional<ServiceDefinition>> previous = once(this::readPrevious);

    private record Reading(ServiceDefinition definition, List<RuntimeException> failures) {}

    public ParsedService(ServiceEntry entry) {
        this.entry = entry;
        this.desired = once(() -> ReplicasCodec.read(entry));
    }

    /** Returns the error message for a service whose settings cannot be parsed, including recovery instructions. */
    public static String unreadable(String reason) {
        return "its stored settings cannot be read (" + reason.replaceAll("\\p{Cc}", " ")
                + "): remove the service and create it again, or upgrade this node if a later version wrote them";
    }

    public ServiceEntry entry() {
        return entry;
    }

    /**
     * Returns the specification of the service in one of its networks.
     *
     * @throws IllegalStateException if it is unreadable
     */
    public ServiceSpec spec(Attachment attachment) {
        return specs.computeIfAbsent(attachment, _ -> ServiceCodec.spec(entry.attachments(List.of(attachment))));
    }

    /**
     * Returns the desired state of the service's tasks.
     *
     * @throws IllegalArgumentException if it is unreadable
     */
    public DesiredTasks desired() {
        return desired.get();
    }

    /**
     * Returns the definition, without its network. Each unreadable part is replaced with a placeholder, so that the
     * service can still be listed and removed.
     */
    public ServiceDefinition definition() {
        return reading.get().definition();
    }

    /** Returns why a part of the {@link #definition} is a placeholder; empty if all parts are readable. */
    public Optional<RuntimeException> failure() {
        return reading.get().failures().stream().findFirst();
    }

    /** Returns the previous definition, without its network; empty if there is none or it is unreadable. */
    public Optional<ServiceDefinition> previous() {
        return previous.get();
    }

    private Reading read() {
        var failures = new ArrayList<RuntimeException>();
        ServiceSpec spec =
                read(() -> ServiceCodec.requestedSpec(entry), () -> ServiceSpec.named(entry.name()), failures);
        ServiceDefinition service = ServiceDefinition.of(spec)
                .published(read(() -> PortCodec.of(entry), List::of, failures))
                .labels(ServiceCodec.labels(entry))
                .annotations(ServiceCodec.annotations(entry));
        if (entry.hasTasks()) {
            int count = (int) ReplicasCodec.maxTasks(entry, 0);
            service = service.tasks(read(() -> TaskCodec.read(entry.run()), () -> UNREADABLE_TASK, failures))
                    .replicas(read(() -> desired().replicas(), () -> Replicas.of(count), failures));
        }
        return new Reading(
                service.policy(read(() -> PolicyCodec.read(entry), () -> PolicyCodec.readablePart(entry), failures)),
                failures);
    }

    private static <T> T read(Supplier<T> part, Supplier<T> placeholder, List<RuntimeException> failures) {
        try {
            return part.get();
        } catch (RuntimeException e) {
            failures.add(e);
            return placeholder.get();
        }
    }

    private Optional<ServiceDefinition> readPrevious() {
        try {
            return ServiceVersions.previous(entry)
                    .map(ParsedService::new)
                    .filter(service -> service.failure().isEmpty())
                    .map(ParsedService::definition);
        } catch (IllegalArgumentException _) {
            return Optional.empty(); // An attempt to restore it reports the error.
        }
    }

    /** Keeps the first result of a parser. It takes no lock, so a listing cannot block the manager's thread. */
    private static <T> Supplier<T> once(Supplier<T> parser) {
        var result = new AtomicReference<T>();
        return () -> result.updateAndGet(known -> known != null ? known : parser.get());
    }
}
