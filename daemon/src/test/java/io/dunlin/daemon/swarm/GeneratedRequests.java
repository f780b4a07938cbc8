package io.dunlin.daemon.swarm;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.RawValue;
import java.util.List;
import java.util.Random;
import java.util.function.Supplier;

/** Generates control requests from a seed. Most values are ordinary, so that a request often has a single odd one and reaches the check for it. */
final class GeneratedRequests {
    /** A marker in the value of every environment variable. */
    static final String PASSWORD = "hunter2";

    private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

    private static final List<String> ODD_TEXT = List.of(
            "\n",
            "\r",
            "\0",
            "\t",
            "\033[2J",
            "\u007f",
            "\u0085",
            "\u2028",
            "\u202e",
            "\ud800",
            "\udc00",
            "\uD83D\uDE00",
            " ",
            "=",
            "==",
            ",",
            ";",
            ":",
            "\"",
            "\\",
            "%s",
            "../",
            "\u0130",
            "x".repeat(300),
            " ".repeat(9000));
    private static final List<String> ODD_NUMBERS = List.of(
            "0",
            "-1",
            "1",
            "150",
            "576",
            "1280",
            "65535",
            "65536",
            "16777215",
            "2147483647",
            "-2147483648",
            "2147483648",
            "9223372036854775807",
            "1e400",
            "0.5",
            "\"1\"",
            "null",
            "[]",
            "true");
    private static final List<String> ODD_AMOUNTS = List.of(
            "",
            "0",
            "-0",
            "-1",
            "0.0001",
            "1e-400",
            "1e18",
            "1e400",
            "Infinity",
            "NaN",
            "0x1p3",
            "100000",
            "255t",
            "9223372036854775807",
            "99999999999999999999t");
    private static final List<String> ODD_TIMES = List.of(
            "",
            "0s",
            "-1s",
            "0.000000001s",
            "24h",
            "8760h",
            "8761h",
            "876000h",
            "9999999h",
            "2562047788015215h",
            "-2562047788015215h",
            "9223372036854775807s",
            "1h-61m");
    private static final List<String> ODD_SUBNETS = List.of(
            "0.0.0.0/0",
            "10.0.0.0/8",
            "127.0.0.0/24",
            "224.0.0.0/24",
            "172.16.0.0/30",
            "172.16.0.0/32",
            "172.16.0.1/24",
            "198.18.0.0/24",
            "::/0",
            "fd00::/48",
            "fd00::/126",
            "fe80::/64",
            "::ffff:10.9.0.0/120");
    private static final List<String> ODD_PORTS = List.of(
            "0:80",
            "65535:65535",
            "65536:80",
            "4789:80/udp",
            "1-1000:1-1000",
            "target=80,mode=host",
            "80/sctp",
            "[::1]:8080:80",
            "::1:8080:80",
            "target=80,proxy=v2,balancer=::/0",
            "target=80,balancer=::ffff:1.2.3.4");

    private static final List<String> OPTIONS = List.of(
            "hostname web",
            "host db:192.0.2.1",
            "dns-search example.org",
            "ulimit nofile=1024:2048",
            "restart-delay 1s",
            "health-interval 5s",
            "sysctl net.core.somaxconn=1024",
            "network name=backend,alias=www",
            "mount type=volume,source=data,target=/data,volume-opt=o=ro",
            "unknown x");

    private final Random random;
    private int names;

    GeneratedRequests(long seed) {
        this.random = new Random(seed);
    }

    /**
     * Returns the next request.
     *
     * @param services the names of the existing services
     */
    ObjectNode next(List<String> services) {
        int kind = random.nextInt(20);
        if (kind < 3) {
            return ask("create-network").set("network", network());
        }
        if (kind < 4) {
            return ask("create-secret").put("secret", text("s" + names++)).put("data", text("aGk="));
        }
        if (kind < 6) {
            return ask("update-node").put("node", "worker").set("labels", labels());
        }
        return kind < 13 || services.isEmpty() ? createService() : updateService(pick(services));
    }

    private static ObjectNode ask(String name) {
        return JSON.objectNode().put("ask", name);
    }

    private ObjectNode network() {
        ObjectNode network = JSON.objectNode().put("name", text("n" + names++)).put("attachable", true);
        maybe(network, "vni", () -> number(5000 + names));
        maybe(network, "underlayMtu", () -> oneOf(1400, ODD_NUMBERS));
        maybe(
                network,
                "subnets",
                () -> list(() ->
                        oneOf(pick(List.of("172.20.%d.0/24", "fd01:%d::/64")).formatted(names % 200), ODD_SUBNETS)));
        rarely(network, "ranges", () -> list(() -> pick(ODD_SUBNETS)));
        maybe(network, "internal", () -> JSON.booleanNode(true));
        maybe(network, "labels", this::labels);
        return network;
    }

    private ObjectNode labels() {
        return JSON.objectNode().put(text("zone"), text("a")).put(text("rack"), text("b"));
    }

    private ObjectNode createService() {
        ObjectNode service = JSON.objectNode().put("name", text("s" + names++));
        rarely(
                service,
                "vips",
                () -> list(() -> pick(List.of("10.0.0.0", "10.0.0.1", "10.0.0.99", "10.0.0.255", "::"))));
        rarely(service, "ports", () -> list(() -> text("80")));
        rarely(service, "mode", () -> JSON.textNode(text("dnsrr")));
        rarely(service, "strategy", () -> JSON.textNode(text("least-flows")));
        if (random.nextInt(8) == 0) {
            service.put("health", text("tcp:80")).set("intervalMillis", number(1000));
        }
        ObjectNode request = ask("create-service").put("network", "backend");
        request.set("service", service);
        rarely(request, "publish", this::ports);
        boolean isImage = random.nextInt(3) == 0;
        ObjectNode tasks = tasks();
        if (isImage) { // no node runs images, so any count is harmless
            tasks.put("image", text("nginx:1.27"));
            maybe(tasks, "mounts", () -> list(() -> text("/srv") + ":" + text("/www" + names++)));
            maybe(tasks, "replicas", () -> number(10_000));
        } else {
            tasks.set("program", list(() -> text("/bin/api")));
            rarely(tasks, "everyNode", () -> JSON.booleanNode(true));
        }
        return random.nextInt(10) == 0 ? request : request.set("tasks", tasks);
    }

    private ObjectNode updateService(String name) {
        ObjectNode request = ask("update-service").put("service", name);
        rarely(request, "publishAdd", this::ports);
        rarely(request, "labels", this::labels);
        rarely(request, "rollback", () -> JSON.booleanNode(true));
        ObjectNode tasks = tasks();
        maybe(tasks, "replicas", () -> JSON.numberNode(pick(List.of(0, 1, 2, 3, -1, 10_001, Integer.MAX_VALUE))));
        maybe(tasks, "force", () -> JSON.booleanNode(true));
        rarely(tasks, "program", () -> list(() -> text("/bin/other")));
        rarely(tasks, "withoutMounts", () -> list(() -> text("/www")));
        return request.set("tasks", tasks);
    }

    private ObjectNode tasks() {
        ObjectNode tasks = JSON.objectNode();
        maybe(tasks, "arguments", () -> list(() -> text("--port")));
        maybe(tasks, "environment", () -> list(() -> text("KEY") + "=" + PASSWORD + text("")));
        rarely(tasks, "environment", () -> JSON.arrayNode().add(pick(List.of("", "KEY:", "KEY ", "=")) + PASSWORD));
        maybe(tasks, "directory", () -> JSON.textNode(text("/srv")));
        rarely(tasks, "user", () -> JSON.textNode(text("nobody")));
        rarely(tasks, "secrets", () -> list(() -> "source=known,target=" + text("key")));
        maybe(tasks, "constraints", () -> list(() -> "node.labels." + text("zone") + "!=" + text("z")));
        maybe(tasks, "spread", () -> list(() -> "node.labels." + text("zone")));
        for (String field : List.of("cpus", "reserveCpus")) {
            rarely(tasks, field, () -> JSON.textNode(oneOf("0.5", ODD_AMOUNTS)));
        }
        for (String field : List.of("memory", "reserveMemory")) {
            rarely(tasks, field, () -> JSON.textNode(oneOf("64M", ODD_AMOUNTS)));
        }
        maybe(tasks, "pause", () -> JSON.textNode(oneOf("0s", ODD_TIMES)));
        tasks.put("stopGrace", random.nextInt(8) == 0 ? pick(ODD_TIMES) : "0s");
        rarely(tasks, "stopSignal", () -> JSON.textNode(text("INT")));
        rarely(tasks, "mostOnNode", () -> number(1));
        rarely(tasks, "atATime", () -> number(2));
        maybe(tasks, "order", () -> JSON.textNode("start-first"));
        maybe(tasks, "onFailure", () -> JSON.textNode("rollback"));
        rarely(tasks, "monitor", () -> JSON.textNode(oneOf("0s", ODD_TIMES)));
        rarely(tasks, "maxFailureRatio", () -> JSON.textNode(oneOf("0.5", ODD_AMOUNTS)));
        rarely(tasks, "rollbackPolicy", () -> JSON.objectNode().put("pause", oneOf("0s", ODD_TIMES)));
        maybe(tasks, "options", this::option);
        rarely(tasks, "withoutOptions", this::option);
        return tasks;
    }

    private JsonNode option() {
        String[] option = pick(OPTIONS).split(" ", 2);
        return JSON.objectNode().set(option[0], list(() -> text(option[1])));
    }

    private JsonNode ports() {
        return list(() -> oneOf((8000 + names++) + ":80", ODD_PORTS));
    }

    private void maybe(ObjectNode object, String field, Supplier<JsonNode> value) {
        if (random.nextInt(3) == 0) {
            object.set(field, value.get());
        }
    }

    private void rarely(ObjectNode object, String field, Supplier<JsonNode> value) {
        if (random.nextInt(8) == 0) {
            object.set(field, value.get());
        }
    }

    private JsonNode list(Supplier<String> element) {
        var list = JSON.arrayNode();
        for (int count = pick(List.of(0, 1, 1, 1, 1, 2, 2)); count > 0; count--) {
            list.add(element.get());
        }
        return list;
    }

    private String text(String ordinary) {
        int at = random.nextInt(ordinary.length() + 1);
        return switch (random.nextInt(24)) {
            case 0 -> "";
            case 1, 2, 3 -> ordinary.substring(0, at) + pick(ODD_TEXT) + ordinary.substring(at);
            default -> ordinary;
        };
    }

    private JsonNode number(int ordinary) {
        return oneOf(ordinary, ODD_NUMBERS);
    }

    private JsonNode oneOf(int ordinary, List<String> odd) {
        return JSON.rawValueNode(new RawValue(oneOf(Integer.toString(ordinary), odd)));
    }

    private String oneOf(String ordinary, List<String> odd) {
        return random.nextBoolean() ? ordinary : pick(odd);
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
