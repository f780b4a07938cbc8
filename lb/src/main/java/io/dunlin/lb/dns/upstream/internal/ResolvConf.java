package io.dunlin.lb.dns.upstream.internal;

import io.dunlin.lb.dns.upstream.UpstreamConfig;
import io.dunlin.vxlan.wire.IpAddress;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * The settings of resolv.conf(5) that are relevant to forwarding.
 *
 * @param nameservers the name servers, in the order in which they are queried
 * @param search the search domains, from the last {@code search} or {@code domain} line
 */
public record ResolvConf(List<IpAddress> nameservers, List<String> search) {
    /** The maximum number of name servers read from resolv.conf. By comparison, the C library reads only three. */
    public static final int MAX_NAMESERVERS = 8;

    private static final int MAX_SEARCH = 32;
    /**
     * The maximum number of characters to parse from resolv.conf. Any realistic file is shorter, and text beyond this
     * limit is ignored.
     */
    private static final int MAX_CHARACTERS = 65_536;

    /** The C library's defaults for the timeout (RES_TIMEOUT) and the number of attempts (RES_DFLRETRY). */
    private static final int DEFAULT_SECONDS = 5;

    private static final int DEFAULT_ATTEMPTS = 2;
    /** The C library's upper limits for the timeout (RES_MAXRETRANS) and the number of attempts (RES_MAXRETRY). */
    private static final int MAX_SECONDS = 30;

    private static final int MAX_ATTEMPTS = 5;
    private static final int PORT = 53;
    private static final IpAddress LOCAL_MACHINE = IpAddress.parse("127.0.0.1");

    public ResolvConf {
        nameservers = List.copyOf(nameservers);
        search = List.copyOf(search);
    }

    /**
     * Parses the contents of resolv.conf. Unrecognized lines are skipped, as in the C library, because the file is
     * managed by other software.
     *
     * @param leftOut receives each {@code nameserver} line that is invalid or exceeds the name server limit
     */
    public static ResolvConf parse(String text, Consumer<String> leftOut) {
        Objects.requireNonNull(leftOut, "leftOut");
        var nameservers = new ArrayList<IpAddress>();
        List<String> search = List.of();
        String read = text.substring(0, Math.min(text.length(), MAX_CHARACTERS));
        for (String line : read.lines().toList()) {
            String[] words = line.strip().split("[ \t]+", MAX_SEARCH + 2);
            switch (words[0]) {
                case "nameserver" -> {
                    if (words.length < 2 || !addTo(nameservers, words[1])) {
                        leftOut.accept(line);
                    }
                }
                case "search", "domain" -> search = List.of(words).subList(1, Math.min(words.length, MAX_SEARCH + 1));
                default -> {} // Ignore options, comments and unknown directives.
            }
        }
        return new ResolvConf(nameservers, search);
    }

    /**
     * Parses resolv.conf into an upstream configuration, with the name servers, timeout and number of attempts that the
     * C library would use. If there is no {@code nameserver} line, the server defaults to localhost.
     *
     * @param interfaces maps an interface name to its index, or to 0 if the interface does not exist; used for scoped
     *     addresses such as {@code fe80::1%eth0}
     * @param leftOut receives skipped lines, as in {@link #parse}
     */
    public static UpstreamConfig upstream(String text, ToIntFunction<String> interfaces, Consumer<String> leftOut) {
        Objects.requireNonNull(interfaces, "interfaces");
        Objects.requireNonNull(leftOut, "leftOut");
        var servers = new LinkedHashMap<
                // Keyed by address string, because InetAddress.equals ignores the IPv6 scope ID.
                String, InetSocketAddress>();
        int seconds = DEFAULT_SECONDS;
        int attempts = DEFAULT_ATTEMPTS;
        boolean isNamed = false;
        String read = text.substring(0, Math.min(text.length(), MAX_CHARACTERS));
        for (String line : read.lines().toList()) {
            String[] words = line.strip().split("[ \t]+", MAX_SEARCH + 2);
            if (words[0].equals("nameserver")) {
                isNamed = true;
                InetAddress address = words.length < 2 ? null : ScopedAddress.parse(words[1], interfaces);
                if (address == null || servers.size() == MAX_NAMESERVERS) {
                    leftOut.accept(line);
                } else {
                    servers.putIfAbsent(address.getHostAddress(), new InetSocketAddress(address, PORT));
                }
            } else if (words[0].equals("options")) {
                for (String word : words) {
                    seconds = option(word, "timeout:", MAX_SECONDS, seconds);
                    attempts = option(word, "attempts:", MAX_ATTEMPTS, attempts);
                }
            }
        }
        UpstreamConfig config = isNamed
                ? UpstreamConfig.of(List.of()).servers(List.copyOf(servers.values()))
                : UpstreamConfig.of(List.of(LOCAL_MACHINE));
        return config.timeout(Duration.ofSeconds(seconds)).rounds(attempts);
    }

    private static int option(String word, String name, int max, int before) {
        String digits = word.startsWith(name) ? word.substring(name.length()) : "";
        boolean isNumber = !digits.isEmpty() && digits.chars().allMatch(each -> each >= '0' && each <= '9');
        return isNumber ? Math.clamp(digits.length() > 9 ? max : Integer.parseInt(digits), 1, max) : before;
    }

    private static boolean addTo(List<IpAddress> nameservers, String word) {
        try {
            IpAddress address = IpAddress.parse(word);
            if (nameservers.size() == MAX_NAMESERVERS) {
                return false;
            }
            if (!nameservers.contains(address)) {
                nameservers.add(address);
            }
            return true;
        } catch (IllegalArgumentException e) {
            // The address cannot be parsed, for example because it is a link-local address with a scope ID.
            return false;
        }
    }
}
