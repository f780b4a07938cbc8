package io.dunlin.lb.dns.internal;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import org.pcollections.HashPMap;
import org.pcollections.HashTreePMap;

/**
 * The additional DNS names of one network's services, indexed in both directions. All names are stored in lower case.
 * Immutable.
 */
record Aliases(HashPMap<String, List<String>> byService, HashPMap<String, List<String>> byAlias) {
    static final Aliases NONE = new Aliases(HashTreePMap.empty(), HashTreePMap.empty());

    /** Returns a copy in which the service has exactly the given aliases. */
    Aliases with(String service, Collection<String> aliases) {
        String name = lowerCase(service);
        List<String> after = aliases.stream().map(Aliases::lowerCase).distinct().toList();
        HashPMap<String, List<String>> index = byAlias;
        for (String alias : of(name)) {
            var services = new TreeSet<>(index.getOrDefault(alias, List.of()));
            services.remove(name);
            index = put(index, alias, services);
        }
        for (String alias : after) {
            var services = new TreeSet<>(index.getOrDefault(alias, List.of()));
            services.add(name);
            index = put(index, alias, services);
        }
        return new Aliases(put(byService, name, after), index);
    }

    private static HashPMap<String, List<String>> put(
            HashPMap<String, List<String>> map, String key, Collection<String> values) {
        return values.isEmpty() ? map.minus(key) : map.plus(key, List.copyOf(values));
    }

    /** Returns the aliases of a service. */
    List<String> of(String service) {
        return byService.getOrDefault(lowerCase(service), List.of());
    }

    /** Returns the aliases whose records depend on a service: its own, and its name if that is another's alias. */
    Set<String> dependingOn(String service) {
        var names = new TreeSet<>(of(service));
        if (byAlias.containsKey(lowerCase(service))) {
            names.add(lowerCase(service));
        }
        return names;
    }

    /** Returns the services that a name stands for: those with this alias, and the one with this name. */
    Set<String> servicesCalled(String name) {
        var services = new TreeSet<>(byAlias.getOrDefault(lowerCase(name), List.of()));
        services.add(lowerCase(name));
        return services;
    }

    private static String lowerCase(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
