import module java.base;

import io.dunlin.metrics.Exposition;
import io.dunlin.metrics.TextFormat;
import io.dunlin.node.*;

/**
 * The network part of a sandbox runtime. Its sandboxes are named network namespaces, which keep their devices while it
 * restarts. The arguments are this host's name and address, a state directory, the key file, and the hosts to join through.
 * Each line of the input is a command: "attach NAMESPACE [SERVICE]", "detach NAMESPACE", "problems" or "metrics".
 */
class SandboxRuntime {
    private final Map<String, Endpoint> endpoints = new HashMap<>();
    private final Set<String> services = new HashSet<>();
    private final OverlayNode node;
    private final OverlayNetwork network;
    private final Path sandboxes; // Each sandbox has a file here, which holds the name of its service.

    static void main(String[] args) throws Exception {
        if (args.length < 5) {
            System.err.println("usage: examples/run SandboxRuntime NAME ADDRESS STATE_DIRECTORY KEY_FILE SEED...");
            System.exit(2);
        }
        Path state = Files.createDirectories(Path.of(args[2]));
        var config = NodeConfig.named(args[0]).dataPath(args[1]).keyFile(Path.of(args[3]))
                .join(Arrays.copyOfRange(args, 4, args.length))
                .pools(PoolsConfig.DEFAULT.stateFile(state.resolve("pools")));
        // Only the node is closed. Closing an endpoint or the network would delete devices.
        try (var node = OverlayNode.start(config)) {
            Runtime.getRuntime().addShutdownHook(new Thread(() -> {
                try { node.close(); } catch (IOException e) { throw new UncheckedIOException(e); }
            }));
            var runtime = new SandboxRuntime(node, Files.createDirectories(state.resolve("sandboxes")));
            runtime.recover();
            for (String line = IO.readln(); line != null; line = IO.readln()) {
                IO.println(runtime.answer(line.strip().split(" +")));
            }
        }
    }

    SandboxRuntime(OverlayNode node, Path sandboxes) {
        this.node = node;
        this.sandboxes = sandboxes;
        this.network = node.network(NetworkSpec.named("sandboxes"));
        node.peers().subscribe(new ClusterListener() {
            @Override public void nodeJoined(String name) { IO.println("event: " + name + " has joined"); }
            @Override public void nodeLeft(String name) { IO.println("event: " + name + " has left"); }
            @Override public void nodeFailed(String name) { IO.println("event: " + name + " has failed"); }
            @Override public void nodeRestarted(String name) { IO.println("event: " + name + " has restarted"); }
            @Override public void endpointAdded(String network, PeerEndpoint endpoint) {
                IO.println("event: " + endpoint.name() + " is on " + endpoint.node() + " at " + endpoint.addresses());
            }
            @Override public void endpointRefused(String network, String name, String reason) { attachAgain(name); }
        });
    }

    /** Adopts the devices of the sandboxes that still exist, and then removes what is left of the others. */
    synchronized void recover() throws IOException {
        var wanted = new TreeSet<String>();
        try (var files = Files.newDirectoryStream(sandboxes)) {
            for (Path file : files) {
                String name = file.getFileName().toString();
                if (Files.exists(Path.of("/run/netns", name))) {
                    IO.println(attach(name, Files.readString(file))); // A failure ends this run, and keeps all devices.
                    wanted.add(Files.readString(file));
                } else {
                    Files.delete(file);
                }
            }
        }
        for (String service : wanted) declare(service);
        IO.println("recovered " + endpoints.size() + " sandboxes, and removed " + node.removeLeftovers() + " leftovers");
    }

    synchronized void attachAgain(String name) { // Another holder has won the sandbox's address.
        if (!endpoints.containsKey(name) || endpoints.get(name).refusal().isEmpty()) return;
        String service = Objects.requireNonNullElse(endpoints.get(name).spec().service(), "");
        IO.println(answer("detach", name) + "\n" + answer("attach", name, service));
    }

    synchronized String answer(String... words) {
        try {
            return switch (words[0] + "/" + words.length) {
                case "attach/2", "attach/3" -> attach(words[1], declare(words.length == 3 ? words[2] : ""));
                case "detach/2" -> detach(words[1]);
                case "problems/1" -> "problems: " + node.health().problems();
                case "metrics/1" -> new Exposition(node).text(TextFormat.OPENMETRICS);
                default -> "failed: expected attach NAMESPACE [SERVICE], detach NAMESPACE, problems or metrics";
            };
        } catch (RefusedException | AllocationTimeoutException e) {
            return (e instanceof RefusedException refused && !refused.isTemporary() ? "failed: " : "try again: ") + e.getMessage();
        } catch (IOException | IllegalArgumentException e) {
            return "failed: " + e;
        }
    }

    String declare(String service) throws IOException {
        if (!service.isEmpty() && !services.contains(service)) {
            IO.println("service " + service + " is at " + network.service(ServiceSpec.named(service).port(80)).vips());
            services.add(service);
        }
        return service;
    }

    String attach(String name, String service) throws IOException {
        var spec = EndpointSpec.named(name).namespace("/run/netns/" + name);
        Endpoint endpoint = network.attach(service.isEmpty() ? spec : spec.service(service), EndpointOptions.DEFAULT.persistent());
        endpoints.put(name, endpoint);
        if (Files.notExists(sandboxes.resolve(name))) Files.writeString(sandboxes.resolve(name), service);
        return "attached " + name + " at " + endpoint.spec().addresses();
    }

    String detach(String name) throws IOException {
        Endpoint endpoint = endpoints.remove(name);
        if (endpoint == null) return "failed: " + name + " is not attached";
        endpoint.close();
        Files.deleteIfExists(sandboxes.resolve(name));
        return "detached " + name;
    }
}
