package io.dunlin.agent;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The overlay endpoint at the other end of a connection, for a program that runs under the agent. It has the same
 * properties as {@code io.dunlin.node.Caller}, which such a program cannot see. Immutable.
 *
 * <pre>{@code
 * boolean isAllowed = AgentCaller.of(socket).filter(caller -> caller.isService("api")).isPresent();
 * }</pre>
 *
 * <p>Compile against the agent's jar, but do not package it with the program: {@code -javaagent} adds it to the class
 * path. A copy of this class that the agent has not initialized identifies nobody.
 */
public final class AgentCaller {
    /**
     * Maps the local and remote address of a connection to the caller's properties, or null until the agent has started.
     * It uses only JDK types, because the node's class loader and the application's share no others. It is static because
     * a JVM has one agent, to which the application has no reference.
     */
    private static volatile @Nullable BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>>
            lookup;

    private final Map<String, Object> properties;

    private AgentCaller(Map<String, Object> properties) {
        this.properties = properties;
    }

    static void install(BiFunction<InetSocketAddress, InetSocketAddress, Optional<Map<String, Object>>> agentLookup) {
        lookup = agentLookup;
    }

    /**
     * Returns the endpoint at the other end of a connected socket. For a virtual IP, that is the backend which has answered.
     *
     * @return as for {@link #of(InetAddress, InetAddress)}
     */
    public static Optional<AgentCaller> of(Socket socket) {
        return of(socket.getLocalSocketAddress(), socket.getRemoteSocketAddress());
    }

    /**
     * Returns the endpoint at the other end of a connection, like {@link #of(Socket)}.
     *
     * @return as for {@link #of(InetAddress, InetAddress)}; also empty if an address is null, unresolved or not an IP
     *     address
     */
    public static Optional<AgentCaller> of(@Nullable SocketAddress local, @Nullable SocketAddress remote) {
        return local instanceof InetSocketAddress here
                        && remote instanceof InetSocketAddress there
                        && !here.isUnresolved()
                        && !there.isUnresolved()
                ? find(here, there)
                : Optional.empty();
    }

    /**
     * Returns the endpoint at the other end of a connection. Ask when the connection is accepted, because an address can
     * later be allocated to another endpoint. Lock-free.
     *
     * @param local the connection's local address. It shows that the connection arrived through the overlay: a wildcard
     *     listener also accepts from the host's networks, where a client may have the same address as an endpoint
     * @param remote the connection's remote address
     * @return the endpoint, or empty if the connection arrived through the host or a published port, no endpoint has the
     *     remote address, or the JVM runs without the agent. In the mode {@code kubernetes}, it is always empty, because
     *     both networks have the same addresses, and only the other methods know the ports
     */
    public static Optional<AgentCaller> of(InetAddress local, InetAddress remote) {
        return find(new InetSocketAddress(local, 0), new InetSocketAddress(remote, 0));
    }

    private static Optional<AgentCaller> find(InetSocketAddress local, InetSocketAddress remote) {
        var current = lookup;
        return current == null ? Optional.empty() : current.apply(local, remote).map(AgentCaller::new);
    }

    /** Returns the endpoint's name. */
    public String endpoint() {
        return (String) property("endpoint");
    }

    /** Returns the name of the endpoint's node, or an empty string for a static endpoint. */
    public String node() {
        return (String) property("node");
    }

    /** Returns the name of the endpoint's network. */
    public String network() {
        return (String) property("network");
    }

    /** Returns the lower-case names of the services that the endpoint is a backend of. */
    @SuppressWarnings("unchecked") // CallerLookup defines the types
    public List<String> services() {
        return (List<String>) property("services");
    }

    /** Returns whether the endpoint is a backend of the given service, ignoring case. */
    public boolean isService(String service) {
        return services().stream().anyMatch(service::equalsIgnoreCase);
    }

    /** Returns the endpoint's own labels and, in a swarm, the labels of its services, which take precedence. */
    @SuppressWarnings("unchecked") // CallerLookup defines the types
    public Map<String, String> labels() {
        return (Map<String, String>) property("labels");
    }

    /** Returns the endpoint's addresses. */
    @SuppressWarnings("unchecked") // CallerLookup defines the types
    public List<InetAddress> addresses() {
        return (List<InetAddress>) property("addresses");
    }

    /** Returns whether the network is encrypted, so that every packet from another node is authenticated. */
    public boolean isEncrypted() {
        return (Boolean) property("encrypted");
    }

    /**
     * Returns whether a swarm's managers vouch for the services and labels, so that no other node can forge them. Always
     * false without a swarm, and in a network that is not encrypted.
     */
    public boolean isVerified() {
        return (Boolean) property("verified");
    }

    private Object property(String name) {
        return Objects.requireNonNull(properties.get(name), name);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof AgentCaller that && properties.equals(that.properties);
    }

    @Override
    public int hashCode() {
        return properties.hashCode();
    }

    @Override
    public String toString() {
        return new TreeMap<>(properties).toString();
    }
}
