package io.dunlin.node;

import static java.util.stream.Collectors.toMap;

import io.dunlin.node.state.records.EndpointRecord;
import io.dunlin.vxlan.Route;
import io.dunlin.vxlan.wire.IpAddress;
import io.dunlin.vxlan.wire.MacAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The statically configured endpoints of one network that are behind other VTEPs. Guarded by the node's lock. */
final class NetworkRemotes {
    private final NodeContext node;
    private final OverlayNetwork network;
    private final Map<String, RemoteEndpoint> remotes = new LinkedHashMap<>();

    NetworkRemotes(NodeContext node, OverlayNetwork network) {
        this.node = node;
        this.network = network;
    }

    List<RemoteEndpoint> all() {
        return List.copyOf(remotes.values());
    }

    boolean contains(String name) {
        return remotes.containsKey(name);
    }

    /** Implements {@link OverlayNetwork#remotes(List)}. */
    List<RemoteEndpoint> add(List<RemoteSpec> specs) {
        var known = new ArrayList<RemoteEndpoint>(specs.size());
        return node.change(() -> {
            try {
                specs.forEach(each -> known.add(addOne(each)));
                node.addresses()
                        .claimStatic(
                                network.spec().name(),
                                specs.stream().collect(toMap(RemoteSpec::name, RemoteSpec::addresses)));
                return List.copyOf(known);
            } catch (RuntimeException e) {
                known.forEach(this::remove);
                throw e;
            }
        });
    }

    /** Adds one static remote endpoint. Must be called inside {@link NodeContext#change}. */
    private RemoteEndpoint addOne(RemoteSpec remote) {
        IpAddress vtep = requireVtep(remote);
        if (remote.addresses().isEmpty()) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\" has no address: specify one in "
                    + network.spec().subnets());
        }
        network.requireFree(remote.name(), remote.addresses());
        var known = new RemoteEndpoint(this, remote);
        remotes.put(remote.name(), known);
        MacAddress mac = remote.mac();
        var route = mac == null ? new Route.Remote(vtep) : new Route.Remote(vtep, mac.bits());
        network.assign(remote.name(), remote.addresses(), _ -> route);
        node.multicast().countRemote(network, remote, 1);
        node.services().attached("", remote.name(), recordOf(remote));
        return known;
    }

    /** Returns an endpoint record for a static remote endpoint. The record is used only for DNS resolution. */
    private EndpointRecord recordOf(RemoteSpec remote) {
        List<IpAddress> some =
                remote.addresses().stream().limit(EndpointRecord.MAX_ADDRESSES).toList();
        return new EndpointRecord(network.vni(), 0, some);
    }

    void remove(RemoteEndpoint remote) {
        node.change(() -> {
            if (remotes.remove(remote.spec().name(), remote)) {
                node.multicast().countRemote(network, remote.spec(), -1);
                node.services().detached("", remote.spec().name(), recordOf(remote.spec()));
                network.release(remote.spec().addresses());
                node.addresses().detach(network.spec().name(), remote.spec().name());
            }
        });
    }

    private IpAddress requireVtep(RemoteSpec remote) {
        IpAddress vtep = remote.vtep();
        if (vtep == null) {
            throw new IllegalArgumentException(
                    "endpoint \"" + remote.name() + "\" has no VTEP: specify the underlay address of its VTEP");
        }
        if (vtep.toInetAddress().isMulticastAddress() || vtep.toInetAddress().isAnyLocalAddress()) {
            throw new IllegalArgumentException(
                    "endpoint \"" + remote.name() + "\": VTEP " + vtep + " is not a unicast address");
        }
        IpAddress own = node.dataPath();
        if (vtep.equals(own)) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\": VTEP " + vtep
                    + " is this node's own address: attach the endpoint instead");
        }
        if (vtep.isIpv4() != own.isIpv4()) {
            throw new IllegalArgumentException("endpoint \"" + remote.name() + "\": VTEP " + vtep
                    + " and the node's data-path address " + own + " have different IP versions");
        }
        return vtep;
    }
}
