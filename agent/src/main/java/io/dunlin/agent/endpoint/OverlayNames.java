package io.dunlin.agent.endpoint;

import io.dunlin.lb.dns.Zone;
import io.dunlin.lb.internal.LegalName;
import io.dunlin.vxlan.wire.IpAddress;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/**
 * Decides which names belong to the overlay, and resolves them from the network's DNS zone.
 *
 * <p>A name stays the overlay's while its owner is down. Otherwise the host's DNS could answer in its place, and the
 * application would send in plaintext to an unrelated host. That applies to names that are qualified with the network, to
 * the unqualified names that this JVM has seen, and to those that the {@link NamePolicy} declares. Thread-safe.
 */
final class OverlayNames {
    /** The limit on remembered names. The one that was least recently seen or resolved is forgotten first. */
    static final int MAX_REMEMBERED = 16_384;

    /** The usual forms of a name: {@code web}, {@code tasks.web}, and a replica such as {@code web.1}. */
    private static final Pattern WORKLOAD = Pattern.compile("(tasks\\.)?[^.]+(\\.\\d+)?");

    private static final String TASKS = "tasks.";

    private final String suffix;
    private final NamePolicy policy;
    private final Supplier<Optional<Zone>> zone;
    private final SequencedSet<String> seen = new LinkedHashSet<>(); // guarded by itself

    /**
     * Creates a resolver.
     *
     * @param zone returns the current zone, or empty once the network is closed
     */
    OverlayNames(String network, NamePolicy policy, Supplier<Optional<Zone>> zone) {
        this.suffix = "." + normalize(network);
        this.policy = policy;
        this.zone = zone;
    }

    /** Returns the addresses of an overlay name, which may be none, or empty if the name is not the overlay's. */
    Optional<List<IpAddress>> lookup(String host) {
        Optional<String> translated = translate(host);
        return translated.isEmpty()
                ? find(normalize(host))
                : Optional.of(find(translated.get()).orElse(List.of()));
    }

    /** Returns the overlay's name for a Kubernetes name, or empty if the host name is no such name. */
    Optional<String> translate(String host) {
        return policy.translate(normalize(host), this::isOnOverlay);
    }

    /** Asks the zone last, because each lookup there rotates the name's addresses. */
    private boolean isOnOverlay(String name) {
        return isDeclared(name) || refresh(name) || find(name).isPresent();
    }

    private boolean isDeclared(String name) {
        return policy.declared().contains(name.startsWith(TASKS) ? name.substring(TASKS.length()) : name);
    }

    private Optional<List<IpAddress>> find(String name) {
        if (name.equals("localhost")) {
            return Optional.empty();
        }
        Optional<List<IpAddress>> found = zone.get().flatMap(current -> current.addressesOf(name));
        if (found.isPresent()) {
            add(name);
            return found;
        }
        return isQualified(name) || isDeclared(name) || refresh(name) ? Optional.of(List.of()) : Optional.empty();
    }

    /**
     * A network may be called like a real domain, such as "internal" or "dev", whose longer names stay the host's. If it is
     * called like the Kubernetes namespace, so do the other Services there.
     */
    private boolean isQualified(String name) {
        return name.endsWith(suffix)
                && !policy.isDomain(suffix.substring(1))
                && WORKLOAD.matcher(name)
                        .region(0, name.length() - suffix.length())
                        .matches();
    }

    /** Returns the shortest name that resolves to the endpoint or service with the address. */
    Optional<String> nameOf(IpAddress address) {
        return zone.get()
                .flatMap(current -> current.nameOf(address))
                .map(name -> name.substring(0, name.length() - suffix.length()))
                .map(this::shortest);
    }

    /** Returns the name under which peers can resolve this JVM's endpoint. */
    String forPeers(String name) {
        return LegalName.mayBeExternal(name) ? name + suffix : name;
    }

    /** Remembers a name that is in use on the overlay. One that a peer has taken from an external host stays the host's. */
    void remember(String name) {
        add(shortest(name));
    }

    private String shortest(String name) {
        boolean isServed = !LegalName.mayBeExternal(name)
                || zone.get().flatMap(current -> current.addressesOf(name)).isPresent();
        return isServed ? name : name + suffix;
    }

    /** Remembers the names of a service. */
    void rememberService(String name) {
        String served = shortest(name);
        add(served);
        add(TASKS + served);
    }

    private void add(String name) {
        synchronized (seen) {
            seen.addLast(normalize(name));
            if (seen.size() > MAX_REMEMBERED) {
                seen.removeFirst();
            }
        }
    }

    private boolean refresh(String name) {
        synchronized (seen) {
            boolean isSeen = seen.contains(name);
            if (isSeen) {
                seen.addLast(name);
            }
            return isSeen;
        }
    }

    private static String normalize(String host) {
        return (host.endsWith(".") ? host.substring(0, host.length() - 1) : host).toLowerCase(Locale.ROOT);
    }
}
