package io.dunlin.engine.spec.schema;

import static io.dunlin.engine.spec.schema.Field.choice;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.NullNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dunlin.engine.json.Json;
import io.dunlin.engine.json.JsonFields;

/**
 * The fields of Docker's {@code ServiceSpec}, in the order of Docker's answers. Any other field is ignored, as in Docker,
 * so the list must also have those that Dunlin does not support.
 */
public final class SpecSchema {
    private static final int MAX_FILES = 256;
    private static final int MAX_WORDS = 4096;
    private static final JsonNode ZERO = LongNode.valueOf(0);

    private static final Field FILE = object(
            "File",
            string("Name"),
            string("UID").orElse(TextNode.valueOf("0")),
            string("GID").orElse(TextNode.valueOf("0")),
            integer("Mode").orElse(ZERO));

    private static final Field MOUNTS = objects(
                    "Mounts",
                    choice("Type", "bind", "volume", "tmpfs"),
                    string("Source"),
                    string("Target"),
                    bool("ReadOnly"),
                    string("Consistency"),
                    object(
                            "BindOptions",
                            string("Propagation"),
                            unsupported("NonRecursive"),
                            bool("CreateMountpoint"),
                            unsupported("ReadOnlyNonRecursive"),
                            unsupported("ReadOnlyForceRecursive")),
                    object(
                            "VolumeOptions",
                            bool("NoCopy"),
                            map("Labels"),
                            unsupported("Subpath"),
                            object("DriverConfig", string("Name"), map("Options"))),
                    unsupported("ImageOptions"),
                    object("TmpfsOptions", integer("SizeBytes"), integer("Mode"), unsupported("Options")))
            .atMost(MAX_FILES);

    private static final Field PRIVILEGES = object(
            "Privileges",
            object("CredentialSpec", emptyString("Config"), emptyString("File"), emptyString("Registry"))
                    .orElse(NullNode.instance),
            object(
                            "SELinuxContext",
                            unsupported("Disable").orElse(BooleanNode.FALSE),
                            emptyString("User"),
                            emptyString("Role"),
                            emptyString("Type"),
                            emptyString("Level"))
                    .orElse(NullNode.instance),
            object("Seccomp", choice("Mode", "default"), unsupported("Profile")).since(44),
            object("AppArmor", choice("Mode", "default")).since(44),
            bool("NoNewPrivileges").since(44));

    private static final Field HEALTHCHECK = object(
            "Healthcheck",
            strings("Test"),
            integer("Interval"),
            integer("Timeout"),
            integer("StartPeriod").since(29),
            integer("StartInterval").since(44),
            integer("Retries"));

    private static final Field CONTAINER = object(
            "ContainerSpec",
            string("Image"),
            map("Labels"),
            strings("Command").atMost(MAX_WORDS),
            strings("Args").atMost(MAX_WORDS),
            string("Hostname").since(25),
            strings("Env").atMost(MAX_WORDS),
            string("Dir"),
            string("User"),
            strings("Groups").since(25),
            PRIVILEGES.since(29),
            bool("Init").keepingZero().since(37),
            string("StopSignal").since(28),
            bool("TTY").since(25),
            bool("OpenStdin").since(25),
            bool("ReadOnly").since(28),
            MOUNTS,
            integer("StopGracePeriod").keepingZero(),
            HEALTHCHECK.since(25),
            strings("Hosts").since(25),
            object("DNSConfig", strings("Nameservers"), strings("Search"), strings("Options"))
                    .since(25),
            objects("Secrets", FILE, string("SecretID"), string("SecretName"))
                    .atMost(MAX_FILES)
                    .since(25),
            objects("Configs", FILE, object("Runtime"), string("ConfigID"), string("ConfigName"))
                    .atMost(MAX_FILES)
                    .since(30),
            choice("Isolation", "default"),
            map("Sysctls").since(40),
            strings("CapabilityAdd").since(41),
            strings("CapabilityDrop").since(41),
            objects(
                            "Ulimits",
                            string("Name"),
                            integer("Hard").orElse(ZERO),
                            integer("Soft").orElse(ZERO))
                    .since(41),
            integer("OomScoreAdj").since(46));

    private static final Field NETWORKS =
            objects("Networks", string("Target"), strings("Aliases"), unsupported("DriverOpts"));

    private static final Field TASK = object(
            "TaskTemplate",
            CONTAINER,
            unsupported("PluginSpec"),
            unsupported("NetworkAttachmentSpec"),
            object(
                    "Resources",
                    object(
                            "Limits",
                            integer("NanoCPUs"),
                            integer("MemoryBytes"),
                            integer("Pids").since(41)),
                    object(
                            "Reservations",
                            integer("NanoCPUs"),
                            integer("MemoryBytes"),
                            unsupported("GenericResources")),
                    integer("SwapBytes").keepingZero().since(52),
                    integer("MemorySwappiness").keepingZero().since(52)),
            object(
                    "RestartPolicy",
                    choice("Condition", "any", "on-failure", "none"),
                    integer("Delay").keepingZero(),
                    integer("MaxAttempts").orElse(ZERO),
                    integer("Window").keepingZero()),
            object(
                    "Placement",
                    strings("Constraints"),
                    objects("Preferences", object("Spread", string("SpreadDescriptor")))
                            .since(28),
                    integer("MaxReplicas").since(40),
                    objects("Platforms", string("Architecture"), string("OS")).since(30)),
            NETWORKS.since(25),
            object("LogDriver", string("Name"), map("Options")),
            integer("ForceUpdate").orElse(ZERO).since(25),
            choice("Runtime", "container"));

    private static final Field SERVICE = object(
            "Spec",
            string("Name"),
            map("Labels").orElse(Json.object()),
            TASK,
            object(
                    "Mode",
                    object("Replicated", integer("Replicas").keepingZero().orElse(LongNode.valueOf(1))),
                    object("Global"),
                    object(
                                    "ReplicatedJob",
                                    integer("MaxConcurrent").keepingZero(),
                                    integer("TotalCompletions").keepingZero())
                            .since(41),
                    object("GlobalJob").since(41)),
            policy("UpdateConfig", "pause", "continue", "rollback"),
            policy("RollbackConfig", "pause", "continue").since(28),
            NETWORKS,
            object(
                    "EndpointSpec",
                    choice("Mode", "vip", "dnsrr"),
                    objects(
                            "Ports",
                            string("Name"),
                            choice("Protocol", "tcp", "udp", "sctp"),
                            integer("TargetPort"),
                            integer("PublishedPort"),
                            choice("PublishMode", "ingress", "host"))));

    private SpecSchema() {}

    /**
     * Reads the specification in a request. The result has Docker's field names, whatever their case in the request.
     *
     * @throws IllegalArgumentException if a field has the wrong type, or is not supported
     */
    public static ObjectNode read(JsonFields request) {
        return SERVICE.read(request);
    }

    /** Returns a specification as Docker would return it. Two results are equal if they say the same. */
    public static ObjectNode canonical(JsonNode spec) {
        return SERVICE.canonical(spec);
    }

    /** Completes an update with those fields of the current specification that are newer than the client's API. */
    public static void copyNewer(int minorVersion, JsonNode current, ObjectNode update) {
        SERVICE.copyNewer(minorVersion, current, update);
    }

    private static Field policy(String name, String... failureActions) {
        return object(
                name,
                integer("Parallelism").orElse(ZERO),
                integer("Delay"),
                choice("FailureAction", failureActions),
                integer("Monitor").since(25),
                Field.of("MaxFailureRatio", Field.Type.NUMBER).orElse(ZERO).since(25),
                choice("Order", "stop-first", "start-first").since(29));
    }

    private static Field unsupported(String name) {
        return Field.of(name, Field.Type.UNSUPPORTED);
    }

    /** Declares an unsupported string that Docker shows even if it is empty. */
    private static Field emptyString(String name) {
        return unsupported(name).orElse(TextNode.valueOf(""));
    }

    private static Field string(String name) {
        return Field.of(name, Field.Type.STRING);
    }

    private static Field bool(String name) {
        return Field.of(name, Field.Type.BOOLEAN);
    }

    private static Field integer(String name) {
        return Field.of(name, Field.Type.INTEGER);
    }

    private static Field strings(String name) {
        return Field.of(name, Field.Type.STRINGS);
    }

    private static Field map(String name) {
        return Field.of(name, Field.Type.MAP);
    }

    private static Field object(String name, Field... children) {
        return Field.of(name, Field.Type.OBJECT, children);
    }

    private static Field objects(String name, Field... children) {
        return Field.of(name, Field.Type.OBJECTS, children);
    }
}
