package io.dunlin.node.edge.dns;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites the {@code hosts} line of nsswitch.conf(5) for use in a network namespace. That line lists the NSS services
 * that glibc uses to resolve host names. Some of them query a daemon on the host over a Unix socket, and network
 * namespaces do not isolate such sockets. The daemon would resolve names using the host's networks, and the namespace's
 * resolv.conf would never be read.
 */
final class HostsLookup {
    /**
     * The NSS services that query a host daemon: systemd-resolved (nss-resolve(8)), systemd-machined
     * (nss-mymachines(8)), Avahi (nss-mdns) and winbindd (Samba).
     */
    private static final Set<String> HOST_DAEMON_SERVICES = Set.of(
            "resolve",
            "mymachines",
            "mdns",
            "mdns4",
            "mdns6",
            "mdns_minimal",
            "mdns4_minimal",
            "mdns6_minimal",
            "wins");

    private static final String DNS = "dns";
    private static final Pattern LINE = Pattern.compile("(?m)^([ \t]*hosts[ \t]*:)([^#\n]*?)(?=[ \t]*(?:#|$))");
    /** Matches a service name, or an action for the preceding service such as {@code [!UNAVAIL=return]}. */
    private static final Pattern WORD = Pattern.compile("\\[[^]]*]|[^\\s\\[]+");

    private HostsLookup() {}

    /**
     * Rewrites nsswitch.conf to use the servers in resolv.conf instead of host daemons. Everything else is preserved.
     *
     * @param file the contents of the host's nsswitch.conf
     * @return the new contents, or null if the file uses no host daemon
     */
    static @Nullable String withoutDaemons(String file) {
        var changed = new StringBuilder();
        boolean hasDaemons = false;
        Matcher line = LINE.matcher(file);
        while (line.find()) {
            List<String> services = services(line.group(2));
            hasDaemons |= services.removeIf(String::isEmpty);
            line.appendReplacement(changed, Matcher.quoteReplacement(line.group(1) + " " + String.join(" ", services)));
        }
        return hasDaemons ? line.appendTail(changed).toString() : null;
    }

    /**
     * Splits the {@code hosts} line into tokens, and replaces each NSS service that queries a host daemon with an empty
     * string. If the line does not list {@code dns}, inserts it at the position of the first replaced service.
     */
    private static List<String> services(String words) {
        List<String> all =
                WORD.matcher(words).results().map(word -> word.group()).toList();
        var retained = new ArrayList<String>();
        boolean isOmitted = false;
        boolean hasDns = all.contains(DNS);
        for (String word : all) {
            boolean isAction = word.startsWith("[");
            isOmitted = isAction ? isOmitted : HOST_DAEMON_SERVICES.contains(word);
            if (!isOmitted) {
                retained.add(word);
            } else if (!isAction) {
                retained.add("");
                if (!hasDns) {
                    retained.add(DNS);
                    hasDns = true;
                }
            }
        }
        return retained;
    }
}
