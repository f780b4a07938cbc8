package io.dunlin.daemon.api.client;

import com.fasterxml.jackson.core.JacksonException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.daemon.api.ControlPath;
import io.dunlin.daemon.api.EndpointJson;
import io.dunlin.daemon.api.NetworkJson;
import io.dunlin.daemon.api.PublishedChange;
import io.dunlin.daemon.api.ServiceJson;
import io.dunlin.daemon.api.TaskChange;
import io.dunlin.daemon.api.reply.EndpointsReply;
import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.daemon.api.reply.NetworksReply;
import io.dunlin.daemon.api.reply.OutputReply;
import io.dunlin.daemon.api.reply.PoolsReply;
import io.dunlin.daemon.api.reply.ReloadReply;
import io.dunlin.daemon.api.reply.ServicesReply;
import io.dunlin.daemon.api.reply.StatsReply;
import io.dunlin.daemon.api.reply.StatusReply;
import io.dunlin.daemon.api.reply.TasksReply;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.NetworkSpec;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.node.local.LineChannel;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.AsynchronousCloseException;
import java.nio.channels.SocketChannel;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks a running node through its control socket. What the node refuses is a {@link BadInput}. */
public final class ControlClient implements AutoCloseable {
    /** A node with many networks answers in as much. */
    private static final int LONGEST_ANSWER = 8 << 20;

    private static final Duration PATIENCE = Duration.ofSeconds(10);

    /** A person who sees nothing for longer begins to wonder. */
    private static final Duration NOTICE = Duration.ofSeconds(2);

    private static final JsonMapper JSON = JsonMapper.builder().build();

    private final Path path;
    private final Duration notice;
    private final Duration patience;

    private volatile SocketChannel channel;
    private volatile LineChannel lines;
    private boolean hasAsked;

    private ControlClient(Path path, Duration notice, Duration patience) throws IOException {
        this.path = path;
        this.channel = open(path);
        this.notice = notice;
        this.patience = patience;
        this.lines = new LineChannel(channel, LONGEST_ANSWER);
    }

    /**
     * Connects to the node that listens at {@code path}.
     *
     * @throws BadInput there is none, or it belongs to somebody else
     */
    public static ControlClient connect(Path path) throws IOException {
        return connect(path, NOTICE, PATIENCE);
    }

    static ControlClient connect(Path path, Duration notice, Duration patience) throws IOException {
        return new ControlClient(path, notice, patience);
    }

    private static SocketChannel open(Path path) throws IOException {
        if (Files.notExists(path)) {
            throw new BadInput("no node runs here: there is no control socket " + path
                    + " (start one with overlay-node run, or name it with --node or --control)");
        }
        var channel = SocketChannel.open(StandardProtocolFamily.UNIX);
        try {
            channel.connect(UnixDomainSocketAddress.of(ControlPath.checked(path)));
            return channel;
        } catch (IOException e) {
            channel.close();
            if (!Files.isReadable(path) || e instanceof AccessDeniedException) {
                throw new BadInput(
                        "the control socket " + path + " belongs to "
                                + Files.getOwner(path).getName() + ": ask as that user",
                        e);
            }
            throw new BadInput(
                    "no node listens on the control socket " + path
                            + ": it died and left it behind (starting it again replaces it)",
                    e);
        } catch (RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    public StatusReply status() throws IOException {
        return ask("status", StatusReply.class);
    }

    public StatsReply stats() throws IOException {
        return ask("stats", StatsReply.class);
    }

    /** Where the keys of encrypted networks stand. */
    public KeysReply keys() throws IOException {
        return ask("keys", KeysReply.class);
    }

    /** Has the keys turn as soon as may be; where they stand before that. */
    public KeysReply rotate() throws IOException {
        return ask("rotate", KeysReply.class);
    }

    /** The node's security associations, keys included, as lines for Wireshark. */
    public List<String> reveal() throws IOException {
        return ask("reveal", Revealed.class).lines();
    }

    /** How full pools and networks are. */
    public PoolsReply pools() throws IOException {
        return ask("pools", PoolsReply.class);
    }

    /** Frees the addresses of a node that will not be back; how many endpoints had them. */
    public int reclaim(String node) throws IOException {
        var request =
                JsonNodeFactory.instance.objectNode().put("ask", "reclaim").put("node", node);
        return limited(() -> ask(request)).path("endpoints").asInt();
    }

    /** The services that the node knows. */
    public ServicesReply services() throws IOException {
        return ask("services", ServicesReply.class);
    }

    /**
     * Has the node make a service; the service as it is then. Nobody knows here how long that may take: the node waits for the network's owner
     * for as long as its pools' patience is, and goes on where one gives up waiting.
     *
     * @param network null where there is only one
     * @param onWait run by another thread, once, where it takes a while
     */
    public ServicesReply createService(@Nullable String network, ServiceSpec service, Runnable onWait)
            throws IOException {
        return createService(network, service, List.of(), onWait);
    }

    /**
     * The same for a service that is reached from outside the overlay.
     *
     * @param published ports of hosts that lead to it
     */
    public ServicesReply createService(
            @Nullable String network, ServiceSpec service, List<PublishedPort> published, Runnable onWait)
            throws IOException {
        return createService(network, service, published, null, onWait);
    }

    /**
     * The same for a service that the swarm runs.
     *
     * @param tasks as of {@link TaskChange}; null: it runs none
     */
    public ServicesReply createService(
            @Nullable String network,
            ServiceSpec service,
            List<PublishedPort> published,
            @Nullable ObjectNode tasks,
            Runnable onWait)
            throws IOException {
        var request = about("create-service", network);
        if (!published.isEmpty()) { // nodes of before do not know them
            put(request, "publish", published);
        }
        if (tasks != null) {
            request.set(TaskChange.NAME, tasks);
        }
        request.set("service", ServiceJson.toJson(service));
        return patiently(request, onWait, ServicesReply.class);
    }

    private static void put(ObjectNode request, String field, List<PublishedPort> ports) {
        var texts = request.putArray(field);
        ports.stream().map(PublishedPort::toString).forEach(texts::add);
    }

    /** Has other ports of hosts lead to a service; the service as it is then. */
    public ServicesReply publish(@Nullable String network, String service, PublishedChange change) throws IOException {
        var request = about("update-service", network).put("service", service);
        put(request, PublishedChange.ADD, change.added());
        put(request, PublishedChange.REMOVE, change.removed());
        return ask(request, ServicesReply.class);
    }

    /**
     * Has the tasks of a service run something else, or be more or fewer; the service as it is then.
     *
     * @param tasks what is to change, as of {@link TaskChange}; null: it runs again what it ran before the last change
     */
    public ServicesReply updateTasks(@Nullable String network, String service, @Nullable ObjectNode tasks)
            throws IOException {
        var request = about("update-service", network).put("service", service);
        if (tasks == null) {
            request.put("rollback", true);
        } else {
            request.set(TaskChange.NAME, tasks);
        }
        return ask(request, ServicesReply.class);
    }

    /** The same together with other ports of hosts. What cannot be is refused before anything changes. */
    public ServicesReply updateService(
            @Nullable String network, String service, PublishedChange ports, ObjectNode tasks) throws IOException {
        var request = about("update-service", network).put("service", service);
        put(request, PublishedChange.ADD, ports.added());
        put(request, PublishedChange.REMOVE, ports.removed());
        request.set(TaskChange.NAME, tasks);
        return ask(request, ServicesReply.class);
    }

    /** The tasks that the swarm runs for a service. */
    public TasksReply tasks(@Nullable String network, String service) throws IOException {
        return ask(about("tasks", network).put("service", service), TasksReply.class);
    }

    /**
     * What the tasks of a service have printed.
     *
     * @param lines how many of each task, if its position is not known
     * @param positions where to go on, by the ids of tasks
     */
    public OutputReply output(@Nullable String network, String service, int lines, Map<String, String> positions)
            throws IOException {
        var request = about("task-output", network).put("service", service).put("lines", lines);
        positions.forEach(request.putObject("positions")::put);
        return ask(request, OutputReply.class);
    }

    public ServicesReply inspectService(@Nullable String network, String service) throws IOException {
        return ask(about("inspect-service", network).put("service", service), ServicesReply.class);
    }

    /** Has the node tell of a service no more; the service as it was. */
    public ServicesReply removeService(@Nullable String network, String service) throws IOException {
        return ask(about("remove-service", network).put("service", service), ServicesReply.class);
    }

    /**
     * Has the node give one of its backends no new flows; the service as it is then.
     *
     * @param within when those it has are reset, 0 to 24 h
     */
    public ServicesReply drain(@Nullable String network, String service, String backend, Duration within)
            throws IOException {
        return ask(aboutBackend(network, service, backend).put("millis", within.toMillis()), ServicesReply.class);
    }

    /** Has the node give a backend that drains new flows again; the service as it is then. */
    public ServicesReply resume(@Nullable String network, String service, String backend) throws IOException {
        return ask(aboutBackend(network, service, backend).put("resume", true), ServicesReply.class);
    }

    /**
     * Has the node read its file again, and says what that changed.
     *
     * @param isCheck it is to say what would change, and to change nothing
     * @param onWait run by another thread, once, where it takes a while
     */
    public ReloadReply reload(boolean isCheck, Runnable onWait) throws IOException {
        return patiently(about("reload", null).put("check", isCheck), onWait, ReloadReply.class);
    }

    /** The networks that the node takes part in. */
    public NetworksReply networks() throws IOException {
        return ask("networks", NetworksReply.class);
    }

    /**
     * Has the node take part in a network; the network as it is then.
     *
     * @param onWait run by another thread, once, where it takes a while
     */
    public NetworksReply createNetwork(NetworkSpec network, Runnable onWait) throws IOException {
        var request = about("create-network", null);
        request.set("network", NetworkJson.toJson(network));
        return patiently(request, onWait, NetworksReply.class);
    }

    /** Has the node leave a network; the network as it was. */
    public NetworksReply removeNetwork(String network) throws IOException {
        return ask(about("remove-network", network), NetworksReply.class);
    }

    /** Has the node's swarm remove a network, also where endpoints are attached; the network as it was. */
    public NetworksReply forceRemoveNetwork(String network) throws IOException {
        return ask(about("remove-network", network).put("force", true), NetworksReply.class);
    }

    /**
     * The node's endpoints.
     *
     * @param network whose; null: those of all
     */
    public EndpointsReply endpoints(@Nullable String network) throws IOException {
        return ask(about("endpoints", network), EndpointsReply.class);
    }

    /**
     * Has the node attach an endpoint; the endpoint as it is then.
     *
     * @param network null where there is only one
     * @param endpoint one with a device
     * @param onWait run by another thread, once, where it takes a while
     */
    public EndpointsReply attachEndpoint(@Nullable String network, EndpointSpec endpoint, Runnable onWait)
            throws IOException {
        return attachEndpoint(network, endpoint, false, onWait);
    }

    /**
     * The same.
     *
     * @param hasGateway whether it reaches the outside through the node; false: as its network says
     */
    public EndpointsReply attachEndpoint(
            @Nullable String network, EndpointSpec endpoint, boolean hasGateway, Runnable onWait) throws IOException {
        var request = about("attach-endpoint", network);
        var json = EndpointJson.toJson(endpoint);
        request.set("endpoint", hasGateway ? json.put("gateway", true) : json);
        return patiently(request, onWait, EndpointsReply.class);
    }

    /** Has the node detach an endpoint; the endpoint as it was. */
    public EndpointsReply detachEndpoint(@Nullable String network, String endpoint) throws IOException {
        return ask(about("detach-endpoint", network).put("endpoint", endpoint), EndpointsReply.class);
    }

    /**
     * Sends a request that has no method of its own in this class.
     *
     * @param request with all its fields
     * @param onWait run by another thread, once, where it takes a while
     */
    public <T> T ask(ObjectNode request, Class<T> answer, Runnable onWait) throws IOException {
        return patiently(request, onWait, answer);
    }

    /** Waits for as long as the node takes: it goes on where one gives up waiting. */
    private <T> T patiently(ObjectNode request, Runnable onWait, Class<T> answer) throws IOException {
        return answer(unlessDoneIn(notice, onWait, () -> ask(request)), answer);
    }

    private static ObjectNode aboutBackend(@Nullable String network, String service, String backend) {
        return about("drain", network).put("service", service).put("backend", backend);
    }

    private static ObjectNode about(String what, @Nullable String network) {
        var request = JsonNodeFactory.instance.objectNode().put("ask", what);
        return network == null ? request : request.put("network", network);
    }

    record Revealed(List<String> lines) {
        Revealed {
            lines = List.copyOf(lines);
        }
    }

    private <T> T ask(String what, Class<T> answer) throws IOException {
        return ask(about(what, null), answer);
    }

    private <T> T ask(ObjectNode request, Class<T> answer) throws IOException {
        return answer(limited(() -> ask(request)), answer);
    }

    private static <T> T answer(JsonNode json, Class<T> answer) throws IOException {
        try {
            return JSON.treeToValue(json, answer);
        } catch (JacksonException e) {
            throw new IOException("the node's answer is not that of this version: " + e.getOriginalMessage(), e);
        }
    }

    /** Hands on the lines of the next {@code packets} packets as they come; returns when the last has been. */
    public void trace(int packets, Consumer<String> each) throws IOException {
        var answer =
                ask(JsonNodeFactory.instance.objectNode().put("ask", "trace").put("packets", packets));
        while (!answer.path("end").asBoolean()) {
            each.accept(answer.path("line").asText());
            answer = next();
        }
    }

    /**
     * Has the node lead connections to a port of its host on to a workload. Returns when the node ends, or this client is closed.
     *
     * @param network null where there is only one
     * @param listen {@code [ADDRESS:]PORT}; null: a Unix domain socket that the node makes for its own user
     * @param target {@code NAME:PORT}; null: what each client asks for by SOCKS
     * @param isUdp datagrams, and no connections; with both of the others
     * @param onStart gets the address or the path that the node listens at, and the network
     * @param troubles gets a line for each connection that does not get through
     */
    public void forward(
            @Nullable String network,
            @Nullable String listen,
            @Nullable String target,
            boolean isUdp,
            BiConsumer<String, String> onStart,
            Consumer<String> troubles)
            throws IOException {
        JsonNode answer = ask(about("forward", network)
                .put("listen", listen)
                .put("to", target)
                .put("udp", isUdp));
        onStart.accept(answer.path("listens").asText(), answer.path("network").asText());
        while (true) {
            troubles.accept(next().path("line").asText());
        }
    }

    private JsonNode ask(JsonNode request) throws IOException {
        if (hasAsked) { // a node answers one request on a connection
            lines.close();
            channel = open(path);
            lines = new LineChannel(channel, LONGEST_ANSWER);
        }
        hasAsked = true;
        lines.write(request.toString());
        return next();
    }

    private JsonNode next() throws IOException {
        Optional<String> line = lines.read();
        if (line.isEmpty()) {
            throw new IOException("the node closed the connection: it stopped, or serves others already (try again)");
        }
        var answer = JSON.readTree(line.get());
        if (answer.has("error")) {
            throw new BadInput("the node refused: " + answer.path("error").asText());
        }
        return answer;
    }

    private <T> T limited(Exchange<T> exchange) throws IOException {
        try {
            return unlessDoneIn(patience, this::giveUp, exchange);
        } catch (AsynchronousCloseException e) {
            throw new IOException("the node did not answer within " + patience.toSeconds() + " s", e);
        }
    }

    private void giveUp() {
        try {
            channel.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static <T> T unlessDoneIn(Duration time, Runnable late, Exchange<T> exchange) throws IOException {
        var limit = Thread.ofVirtual().start(() -> {
            try {
                Thread.sleep(time);
            } catch (InterruptedException e) {
                return; // answered in time
            }
            late.run();
        });
        try {
            return exchange.run();
        } finally {
            limit.interrupt();
        }
    }

    private interface Exchange<T> {
        T run() throws IOException;
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
