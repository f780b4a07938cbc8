package io.dunlin.lb.internal;

import io.dunlin.vxlan.wire.IpAddress;

/**
 * An established flow to a virtual IP, in a form that outlasts the process.
 *
 * @param state the state of connection tracking: 3 if both sides may send, 4 after the client's FIN, and 5 after the backend's
 * @param toClient the next TCP sequence number that the client expects
 * @param toBackend the next one that the backend expects
 */
public record SavedFlow(
        Path path, int protocol, int clientPort, int vipPort, int backendPort, int state, int toClient, int toBackend) {
    /** The addresses of a flow, which are all of one IP version. */
    public record Path(int vni, IpAddress client, IpAddress vip, IpAddress backend) {}
}
