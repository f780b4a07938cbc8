package io.dunlin.agent.firewall;

import io.dunlin.gossip.transport.HostPort;
import io.dunlin.nio.routing.HostFirewall;
import io.dunlin.node.Endpoint;
import io.dunlin.node.OverlayNetwork;
import io.dunlin.node.OverlayNode;
import io.dunlin.node.Problem;
import io.dunlin.node.packet.policy.OutsideClients;
import io.dunlin.vxlan.wire.IpProtocol;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketException;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Applies a {@link HostPolicy} and an endpoint's access rules to its program's traffic on the host's networks.
 * Thread-safe.
 *
 * <ol>
 *   <li>A private program refuses a client, unless the port is open.
 *   <li>The access rules treat the client as {@code outside}. A later change also ends the connections that it forbids.
 *   <li>A private program sends nothing to another member's host, nor to a group or broadcast address, which reach those
 *       hosts too. Datagrams from an open port are exempt, because a load balancer may run on a member's host.
 *   <li>Any other program on an encrypted network may talk to a member's host, but that is reported as a problem.
 *   <li>A client from a member's host on an open port causes a warning. It may be a load balancer on that host, or the
 *       member itself, which cannot see where a translated address such as a ClusterIP leads.
 * </ol>
 *
 * <p>Each kind of incident is reported once, because any client can cause any number of them.
 */
public final class EndpointFirewall implements HostFirewall, AutoCloseable {
    private enum Incident {
        PRIVATE_LISTENER,
        CLOSED_PORT,
        NO_RULE,
        REFUSED_DESTINATION,
        CLEAR_TEXT,
        MEMBER_ON_OPEN_PORT
    }

    private final HostPolicy policy;
    private final Consumer<String> notices;
    private final Consumer<String> warnings;
    private final String endpointName;
    private final OutsideClients rules;
    private final AdmittedConnections admitted = new AdmittedConnections();
    private final Set<Incident> reported = ConcurrentHashMap.newKeySet();

    /** The open ports in ascending order, which can be searched for each datagram without boxing. */
    private final int[] openPorts;

    /** Null if the program is not private, and the host's networks are no worse than its unencrypted overlay. */
    private final @Nullable MemberHosts members;

    private volatile List<Problem> problems = List.of();

    /** The revision of the rules that the admitted connections were last checked against. Guarded by this. */
    private @Nullable Object checkedRevision;

    /** Starts to guard an endpoint's program, and adds its problems to the node's health report. */
    public EndpointFirewall(
            OverlayNode node,
            OverlayNetwork network,
            Endpoint endpoint,
            HostPolicy policy,
            Consumer<String> notices,
            Consumer<String> warnings) {
        this.policy = policy;
        this.notices = notices;
        this.warnings = warnings;
        this.endpointName = endpoint.spec().name();
        this.rules = network.policies().outsideClients(endpoint);
        this.openPorts =
                policy.openPorts().stream().mapToInt(Integer::intValue).sorted().toArray();
        this.members =
                policy.isPrivate() || network.spec().isEncrypted() ? new MemberHosts(node, network, warnings) : null;
        node.health().include(() -> problems);
    }

    public HostPolicy policy() {
        return policy;
    }

    private boolean isOpen(int port) {
        return Arrays.binarySearch(openPorts, port) >= 0;
    }

    @Override
    public Exposure exposure(int port) {
        return isOpen(port) ? Exposure.ALL : policy.wildcard();
    }

    /** Clients that the host refuses never reach this firewall, so it names the remedy in advance. */
    @Override
    public void onListening(int port) {
        if (policy.isPrivate() && !isOpen(port) && isFirst(Incident.PRIVATE_LISTENER)) {
            notices.accept(
                    "port " + port + " is private: probes and clients outside the overlay need host-port=" + port);
        }
    }

    @Override
    public void onLoopbackUnavailable(int port, BindException cause) {
        warnings.accept("other programs on this host cannot reach the listener at localhost:" + port + " ("
                + cause.getMessage() + "), but the overlay can: if that is intended, set listen=overlay");
    }

    @Override
    public <T> boolean admitConnection(int port, InetAddress client, T connection, Shutdown<T> shutdown) {
        // Adding it first ensures that a concurrent change of the rules is applied either here or by the next review.
        admitted.add(port, client, connection, shutdown);
        boolean isAdmitted = admit(IpProtocol.TCP, port, client);
        if (!isAdmitted) {
            admitted.remove(connection);
        }
        return isAdmitted;
    }

    @Override
    public boolean admitDatagram(int port, InetAddress sender) {
        return admit(IpProtocol.UDP, port, sender);
    }

    @Override
    public boolean wouldAdmitDatagram(int port, InetAddress sender) {
        return (!policy.isPrivate() || isOpen(port)) && rules.wouldAdmit(IpProtocol.UDP, port, sender);
    }

    private boolean admit(int protocol, int port, InetAddress client) {
        if (policy.isPrivate() && !isOpen(port)) {
            if (isFirst(Incident.CLOSED_PORT)) {
                warnings.accept(describeRefusal(port, client) + ", because this program is private:"
                        + " to admit such clients, add host-port=" + port);
            }
            return false;
        }
        String member = members == null ? null : members.memberAt(client);
        if (member != null && isOpen(port) && isFirst(Incident.MEMBER_ON_OPEN_PORT)) {
            warnings.accept("a client from " + client.getHostAddress() + ", the host of node " + member
                    + ", arrived on host-port " + port + " in clear text, where access rules see it as outside:"
                    + " if it is that member, give it an overlay name to call, or kubernetes-domain and overlay-name");
        }
        if (!rules.admit(protocol, port, client)) {
            if (isFirst(Incident.NO_RULE)) {
                warnings.accept(describeRefusal(port, client) + ", because no access rule allows it:"
                        + " to admit such clients, add the rule outside:" + port);
            }
            return false;
        }
        if (member != null && !isOpen(port) && isFirst(Incident.CLEAR_TEXT)) {
            reportClearText("received traffic on port " + port + " from " + client.getHostAddress(), member);
        }
        return true;
    }

    private static String describeRefusal(int port, InetAddress client) {
        return "refused a client from the host's network, " + client.getHostAddress() + ", on port " + port;
    }

    /** Follows changes in the cluster, and ends the connections that the rules no longer allow. Call it periodically. */
    public synchronized void review() {
        if (members != null) {
            members.remember();
        }
        Object revision = rules.revision();
        if (!Objects.equals(revision, checkedRevision)) {
            checkedRevision = revision;
            admitted.retain((port, client) -> rules.wouldAdmit(IpProtocol.TCP, port, client));
        }
    }

    @Override
    public boolean isWatched(InetAddress destination) {
        return members != null
                && (members.memberAt(destination) != null
                        || (policy.isPrivate() && members.isGroupOrBroadcast(destination)));
    }

    @Override
    public void checkDestination(int sourcePort, InetSocketAddress destination) throws SocketException {
        if (members == null || !isWatched(destination.getAddress()) || isOpen(sourcePort)) {
            return;
        }
        String member = members.memberAt(destination.getAddress());
        if (!policy.isPrivate()) {
            if (member != null && isFirst(Incident.CLEAR_TEXT)) {
                reportClearText("sent traffic to " + HostPort.text(destination), member);
            }
            return;
        }
        String refusal = "refused to send to " + HostPort.text(destination)
                + " in clear text, because this program is private and "
                + (member == null
                        ? "the host's network would carry it to other members: use a network with the option multicast"
                        : "that is the host of node " + member + ": use an overlay name or address");
        if (isFirst(Incident.REFUSED_DESTINATION)) {
            warnings.accept(refusal);
        }
        throw new ConnectException(refusal);
    }

    private boolean isFirst(Incident incident) {
        return !reported.contains(incident) && reported.add(incident);
    }

    private void reportClearText(String event, String member) {
        String detail = event + ", the host of node " + member + ", outside the overlay and without its encryption:"
                + " remove private=false";
        problems = List.of(new Problem(Problem.SECURITY, "endpoint " + endpointName, detail));
        warnings.accept("this program " + detail);
    }

    /** Stops following the cluster. The program's sockets stay guarded by what is known so far. */
    @Override
    public void close() {
        if (members != null) {
            members.close();
        }
    }
}
