package io.dunlin.cli.demo;

import java.io.IOException;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The demo's hosts, workloads and links. They all live in their own network namespaces, so the namespace in which the
 * demo was started is not modified.
 *
 * <pre>
 *                          switch: a bridge, 192.168.39.0/24
 *     +-----------+-----------+-----------+-----------+-----------+
 *   host1       host2       host3       host4       host5       host6
 *   manager     manager     manager     worker      worker      no node: Linux's VXLAN device
 *     |           |           |           |           |           |
 *   web.1       web.2       web.3       files.4     user.5      plain.6
 * </pre>
 *
 * <p>All workloads but the last are in the encrypted network {@link #BACKEND}, and the last three in the network {@link #OPEN}.
 */
record Topology(Namespaces namespaces) {
    /** The name of the encrypted network, which spans all nodes. */
    static final String BACKEND = "backend";

    /**
     * The name of the unencrypted network. It connects the worker nodes to the host that has only a Linux VXLAN device.
     */
    static final String OPEN = "open";

    static final int VNI = 5000;
    static final String SUBNET = "10.77.0.0/24";
    static final String SUBNET6 = "fd77::/64";

    /** The name of the demo service. Its backends are the workloads on the manager nodes. */
    static final String SERVICE = "web";

    private static final int PORT = 4789;
    private static final int UNDERLAY_MTU = 1500;
    private static final int OVERLAY_MTU = UNDERLAY_MTU - 50;
    private static final int MANAGERS = 3;
    private static final List<String> NAMES = List.of("web.1", "web.2", "web.3", "files.4", "user.5", "plain.6");
    private static final String KERNEL_DEVICE = "vx0";

    /**
     * A workload and its host.
     *
     * @param namespace the network namespace in which the workload's programs run
     * @param host the name of the host's namespace and of its node
     * @param vtep the host's underlay address
     */
    record Workload(int number, String name, String namespace, String host, String vtep) {
        private static Workload number(int i) {
            String host = "host" + i;
            return new Workload(i, NAMES.get(i - 1), i < NAMES.size() ? "work" + i : host, host, "192.168.39." + i);
        }

        boolean isOnNode() {
            return !namespace.equals(host);
        }
    }

    /** A workload's addresses in one network. */
    record Endpoint(Workload workload, String address, String address6) {}

    /** Returns all workloads. The last one is on the host that has a Linux VXLAN device instead of a Dunlin node. */
    List<Workload> workloads() {
        return IntStream.rangeClosed(1, NAMES.size()).mapToObj(Workload::number).toList();
    }

    Workload kernel() {
        return workloads().getLast();
    }

    List<Workload> onNodes() {
        return workloads().subList(0, NAMES.size() - 1);
    }

    List<Workload> managers() {
        return onNodes().subList(0, MANAGERS);
    }

    List<Workload> workers() {
        return onNodes().subList(MANAGERS, onNodes().size());
    }

    /** Returns a workload's static addresses in the network {@link #OPEN}. */
    static Endpoint inOpen(Workload workload) {
        return new Endpoint(workload, "10.77.0.1" + workload.number(), "fd77::1" + workload.number());
    }

    /** Creates the namespaces, the bridge and the veth pairs. */
    void build() throws IOException {
        namespaces.add("switch");
        namespaces.ip("switch", "link add br0 type bridge");
        namespaces.ip("switch", "link set br0 up");
        for (var workload : workloads()) {
            String host = workload.host();
            namespaces.add(host);
            if (workload.isOnNode()) {
                namespaces.add(workload.namespace());
            }
            namespaces.ip("switch", "link add " + host + " type veth peer name eth0 netns " + namespaces.named(host));
            namespaces.ip("switch", "link set " + host + " master br0 up");
            namespaces.ip(host, "addr add " + workload.vtep() + "/24 dev eth0");
            namespaces.ip(host, "link set eth0 mtu " + UNDERLAY_MTU + " up");
        }
        kernelVxlan();
    }

    /**
     * Configures the last host with a Linux VXLAN device instead of a Dunlin node. For address resolution, the device
     * floods broadcast frames to every VTEP.
     */
    private void kernelVxlan() throws IOException {
        var kernel = kernel();
        String host = kernel.host();
        namespaces.ip(
                host,
                "link add " + KERNEL_DEVICE + " type vxlan id " + VNI + " local " + kernel.vtep() + " dstport " + PORT);
        for (var workload : workers()) {
            namespaces.bridge(host, "fdb append 00:00:00:00:00:00 dev " + KERNEL_DEVICE + " dst " + workload.vtep());
        }
        var own = inOpen(kernel);
        namespaces.ip(host, "addr add " + own.address() + "/24 dev " + KERNEL_DEVICE);
        namespaces.ip(host, "addr add " + own.address6() + "/64 dev " + KERNEL_DEVICE + " nodad");
        namespaces.ip(host, "link set " + KERNEL_DEVICE + " mtu " + OVERLAY_MTU + " up");
    }

    /** Returns the MAC address of the Linux VXLAN device. */
    String kernelMac() throws IOException {
        String link = namespaces.ip(kernel().host(), "-o link show " + KERNEL_DEVICE);
        return link.replaceFirst("(?s).*link/ether (\\S+).*", "$1");
    }
}
