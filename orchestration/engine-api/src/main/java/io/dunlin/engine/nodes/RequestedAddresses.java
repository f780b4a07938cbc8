package io.dunlin.engine.nodes;

import io.dunlin.engine.host.LocalNode;
import io.dunlin.engine.host.SwarmAdministration;
import io.dunlin.engine.http.ApiException;
import io.dunlin.engine.json.JsonFields;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Reads the addresses in a request to create or join a swarm. */
final class RequestedAddresses {
    private static final String MANAGER_PORT = "2377";

    /** A host with a port. An IPv6 address has a port only if it is in brackets. */
    private static final Pattern WITH_PORT = Pattern.compile("(?:\\[([^\\]]+)]|([^:]*)):([0-9]{1,5})");

    private RequestedAddresses() {}

    static SwarmAdministration.Addresses read(JsonFields request, @Nullable Integer dataPathPort) {
        Optional<String> listen = request.optionalString("ListenAddr").map(text -> text.replaceFirst("^tcp://", ""));
        String listenPort = listen.map(WITH_PORT::matcher)
                .filter(Matcher::matches)
                .map(matcher -> matcher.group(3))
                .orElse(MANAGER_PORT);
        return new SwarmAdministration.Addresses(
                request.optionalString("AdvertiseAddr")
                        .map(text -> withoutPort(request, text, listenPort))
                        .orElse(null),
                listen.map(text -> text.startsWith(":") && !text.startsWith("::") ? "0.0.0.0" + text : text)
                        .orElse(null),
                request.optionalString("DataPathAddr").orElse(null),
                dataPathPort);
    }

    /** Refuses addresses that may differ from the node's own, which a forced new cluster keeps. */
    static void requireUnchanged(SwarmAdministration.Addresses given, LocalNode local) {
        List<String> own =
                List.of(local.address(), local.managers().getOrDefault(local.id(), ""), "0.0.0.0:" + MANAGER_PORT);
        for (String address : Arrays.asList(given.advertise(), given.listen(), given.dataPath())) {
            if (address != null && !own.contains(address)) {
                throw ApiException.badRequest("a forced new cluster keeps the node's addresses: expected "
                        + local.address() + " or no address, but got " + address);
            }
        }
    }

    /** Removes the port from an advertised address, because a manager always advertises the port that it listens on. */
    private static String withoutPort(JsonFields request, String address, String listenPort) {
        Matcher matcher = WITH_PORT.matcher(address);
        if (!matcher.matches()) {
            return address;
        }
        if (!matcher.group(3).equals(listenPort)) {
            throw request.invalid(
                    "AdvertiseAddr",
                    "port " + matcher.group(3) + " differs from the listen port " + listenPort
                            + ": set the same port in --listen-addr");
        }
        return Objects.requireNonNullElse(matcher.group(1), matcher.group(2));
    }
}
