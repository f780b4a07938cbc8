package io.dunlin.swarm.overlay;

import io.dunlin.cluster.manager.NetworkAllocations.TaskService;
import io.dunlin.cluster.state.NamePatterns;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The names in one network that belong to the swarm's tasks and scoped tokens. All are in lower case.
 *
 * @param services the services that only tasks may back, unless a scoped token names them
 * @param global those of them whose tasks have no slot
 * @param aliases the aliases of those services
 * @param ofTokens the endpoint names that scoped tokens reserve
 */
record ReservedNames(
        String network,
        boolean isAttachable,
        Set<String> services,
        Set<String> global,
        Set<String> aliases,
        NamePatterns ofTokens) {
    private static final String TASKS_PREFIX = "tasks.";

    /** The form of a task's name: service, slot unless the service is global, and short ID. */
    private static final Pattern SLOTTED = Pattern.compile("(.+)\\.[0-9]+\\.[0-9a-z]{6}");

    private static final Pattern UNSLOTTED = Pattern.compile("(.+)\\.[0-9a-z]{6}");

    /** The form of the name that Docker gives a task: service, slot or node ID, and ID. */
    private static final Pattern FULL = Pattern.compile("(.+)\\.(?:[0-9]+|[0-9a-z]{25})\\.[0-9a-z]{25}");

    /** The length at which a task's name has only the beginning of its service's name. */
    private static final int MAX_NAME_LENGTH = 63;

    /** @param aliases the aliases of all of the network's services, by the service's name in lower case */
    static ReservedNames ofAttachable(
            String network,
            Collection<TaskService> services,
            Map<String, List<String>> aliases,
            NamePatterns ofTokens) {
        Set<String> names = lowerCase(services.stream().map(TaskService::name));
        return new ReservedNames(
                lowerCase(network),
                true,
                names,
                lowerCase(services.stream().filter(TaskService::isGlobal).map(TaskService::name)),
                lowerCase(names.stream().flatMap(name -> aliases.getOrDefault(name, List.of()).stream())),
                ofTokens);
    }

    /** Returns the names of a network that is not attachable, in which nodes choose no names. */
    static ReservedNames ofClosed(Set<String> services) {
        return new ReservedNames("", false, services, Set.of(), Set.of(), NamePatterns.NONE);
    }

    boolean isReserved(String service) {
        return services.contains(lowerCase(service));
    }

    boolean isOfToken(String name) {
        return ofTokens.matches(name, network);
    }

    /** Returns whether an endpoint may have the name, as far as tasks are concerned. It may be that of a service, which takes precedence in DNS. */
    boolean allowsEndpoint(String name) {
        String lower = lowerCase(name);
        String plain =
                lower.endsWith("." + network) ? lower.substring(0, lower.length() - network.length() - 1) : lower;
        return isAttachable
                && !namesTasks(lower)
                && (plain.equals(lower) || !namesTasks(plain) && !namesService(plain));
    }

    /** Returns whether a node may define a service with the name. */
    boolean allowsService(String name) {
        return allowsEndpoint(name) && !namesService(lowerCase(name));
    }

    private boolean namesService(String name) {
        return services.contains(name) || aliases.contains(name);
    }

    /**
     * Returns whether the name could resolve to one or all of a service's tasks. Testing its form covers the tasks that this
     * node has not heard of yet, and does not depend on the tasks of other nodes.
     */
    private boolean namesTasks(String name) {
        return name.startsWith(TASKS_PREFIX) && namesService(name.substring(TASKS_PREFIX.length()))
                || matches(SLOTTED, name, services)
                || matches(FULL, name, services)
                || matches(UNSLOTTED, name, global);
    }

    private static boolean matches(Pattern form, String name, Set<String> candidates) {
        if (candidates.isEmpty()) {
            return false;
        }
        Matcher matcher = form.matcher(name);
        return matcher.matches()
                && (name.length() < MAX_NAME_LENGTH
                        ? candidates.contains(matcher.group(1))
                        : candidates.stream().anyMatch(service -> service.startsWith(matcher.group(1))));
    }

    private static Set<String> lowerCase(Stream<String> names) {
        return names.map(ReservedNames::lowerCase).collect(Collectors.toUnmodifiableSet());
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
