package io.dunlin.interop.services;

import static java.util.stream.Collectors.joining;

import io.dunlin.interop.lab.Child;
import io.dunlin.interop.lab.CpuQuota;
import io.dunlin.interop.lab.Host;
import io.dunlin.interop.lab.Lab;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * A service and its clients, deployed twice, with a host for each JVM. On the kernel's side, this class does the work of
 * kube-proxy: DNAT leads from a virtual IP to the ready backends, or else to the terminating ones that still listen.
 */
final class Deployment implements AutoCloseable {
    private static final String KERNEL_VIP = "10.96.0.10";
    private static final int STATUS_PORT = 7947;
    private static final Pattern FAILED_PEERS = Pattern.compile("dunlin_peers\\{.*state=\"failed\".*} [1-9]");
    private static final String KEY = "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=";

    private final Lab lab;
    private final String agentOptions;
    private final List<Twins> started = new ArrayList<>();
    private final List<Twins> clients = new ArrayList<>();
    private final List<Twins> backends = new ArrayList<>();
    private final List<Twins> terminating = new ArrayList<>();
    private final List<CpuQuota> quotas = new ArrayList<>();

    Deployment(Lab lab, String agentOptions) {
        this.lab = lab;
        this.agentOptions = agentOptions;
    }

    List<Twins> clients() {
        return List.copyOf(clients);
    }

    /** Returns the backends that listen, including terminating ones. */
    List<Twins> backends() {
        return List.copyOf(backends);
    }

    List<Twins> members() {
        return Stream.concat(backends.stream(), clients.stream()).toList();
    }

    void startBackend() {
        String name = "web-" + (started.size() + 1);
        backends.add(start(name, ",service=" + Server.SERVICE, name));
        route();
    }

    Twins startClient() {
        clients.add(start("client-" + (started.size() + 1), ",status-port=" + STATUS_PORT));
        route();
        return clients.getLast();
    }

    private Twins start(String name, String role, String... arguments) {
        Host kernel = lab.namespaceHost("kernel-" + name);
        Host agent = lab.namespaceHost("agent-" + name);
        String hostsFile = "-Djdk.net.hosts.file=" + kernel.write("hosts", KERNEL_VIP + " " + Server.SERVICE + "\n");
        String seeds = members().stream()
                .map(member -> ",join=" + member.agentHost().address())
                .collect(joining());
        String options = "name=" + name + ",private,log=info,key-file=" + agent.write("key", KEY) + role + seeds;
        var twins = new Twins(
                name,
                kernel,
                kernel.java(Member.class, arguments).options(hostsFile).start(),
                agent,
                agent.java(Member.class, arguments)
                        .agent(options + agentOptions)
                        .start());
        started.add(twins);
        twins.await(Member.DONE);
        return twins;
    }

    /** Sends SIGTERM, and waits for the call from the shutdown hook. */
    void terminate(Twins member) {
        terminating.add(member);
        route();
        member.signal("TERM");
        member.await(Member.IN_HOOK);
    }

    /** Lets a terminating member exit. A backend closes its listener, and stays until its connections have ended. */
    void release(Twins member) {
        clients.remove(member);
        boolean isBackend = backends.remove(member);
        route();
        member.send("exit");
        if (isBackend) {
            member.await(Member.LISTENER_CLOSED);
        }
    }

    /** Keeps a member busy under a CPU quota, and returns when that is over. */
    void overload(Twins member, int percentOfCore, int seconds) throws IOException {
        for (long pid : List.of(member.kernel().pid(), member.agent().pid())) {
            quotas.add(new CpuQuota());
            quotas.getLast().limit(pid, percentOfCore);
        }
        member.run("compute " + seconds);
        for (CpuQuota quota : quotas) {
            quota.lift();
        }
    }

    /** Waits until the member's node has declared a peer failed. */
    void awaitFailedPeer(Twins observer) throws InterruptedException {
        Host host = observer.agentHost();
        String[] curl = {"curl", "-s", "--noproxy", "*", "http://" + host.address() + ":" + STATUS_PORT + "/metrics"};
        long deadline = System.nanoTime() + Child.TIMEOUT.toNanos();
        while (!FAILED_PEERS
                .matcher(lab.namespaces().run(host.name(), curl).output())
                .find()) {
            if (System.nanoTime() - deadline > 0) {
                throw new AssertionError(observer + " declared no peer failed within " + Child.TIMEOUT);
            }
            Thread.sleep(500);
        }
    }

    /** Makes each host drop this share of the packets that it receives. */
    void setLoss(int percent) {
        String rule = percent == 0 ? "" : "iifname != lo numgen random mod 100 < " + percent + " drop;";
        for (Twins member : members()) {
            setChain(member.kernelHost(), "loss", "filter hook input", rule);
            setChain(member.agentHost(), "loss", "filter hook input", rule);
        }
    }

    private void route() {
        List<Twins> ready =
                backends.stream().filter(each -> !terminating.contains(each)).toList();
        List<Twins> targets = ready.isEmpty() ? backends : ready;
        String action = targets.isEmpty()
                ? "reject"
                : IntStream.range(0, targets.size())
                        .mapToObj(i -> i + " : " + targets.get(i).kernelHost().address())
                        .collect(joining(", ", "dnat to numgen inc mod " + targets.size() + " map { ", " }"));
        for (Twins member : members()) {
            // The last rule keeps connection tracking on for established connections when no backend is left.
            String rules = "ip daddr " + KERNEL_VIP + " " + action + "; ct state new accept;";
            setChain(member.kernelHost(), "services", "nat hook output", rules);
        }
    }

    /** Replaces the rules of a chain atomically. */
    private void setChain(Host host, String name, String type, String rules) {
        String script =
                "add table ip %1$s; flush table ip %1$s; table ip %1$s { chain %1$s { type %2$s priority 0; %3$s }; }"
                        .formatted(name, type, rules);
        lab.namespaces().run(host.name(), "nft", script).orFail();
    }

    @Override
    public void close() throws IOException {
        for (Twins member : started) {
            member.kernel().kill();
            member.agent().kill();
        }
        for (CpuQuota quota : quotas) {
            quota.close();
        }
    }
}
