package io.dunlin.daemon.api;

import com.fasterxml.jackson.databind.JsonNode;
import io.dunlin.daemon.config.NodeFile;
import io.dunlin.daemon.errors.BadInput;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.Replicas.Exchange;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * What a service is to run, or what is to change there, as it travels: {@code {"image":"nginx","replicas":3}}. Fields that are missing leave things as they are.
 *
 * @param fields that were given
 */
public record TaskChange(RequestFields fields) {
    /** The field of a request that has it. */
    public static final String NAME = "tasks";

    /** The field that has a service run again what it ran before. */
    public static final String ROLLBACK = "rollback";

    private static final Pattern SIZE = Pattern.compile("(\\d+(?:\\.\\d+)?)\\s*([kmgt]?)(?:i?b)?");
    private static final Pattern NUMBER = Pattern.compile("[-+]?(\\d+\\.?\\d*|\\.\\d+)([eE][-+]?\\d+)?");

    /** A variable's name followed by something other than "=". Anything less clear may be a bare value. */
    private static final Pattern MISTYPED_VARIABLE = Pattern.compile("([A-Z][A-Z0-9_]*)[: ].*", Pattern.DOTALL);

    private static final Map<String, Integer> SHIFTS = Map.of("", 0, "k", 10, "m", 20, "g", 30, "t", 40);

    /** A service's tasks with the change. */
    public record Tasks(TaskSpec spec, Replicas replicas) {}

    /**
     * Refuses requests of tasks, for a node outside of any swarm.
     *
     * @throws BadInput if the request has some
     */
    public static void refuse(JsonNode request) {
        if (request.has(NAME) || request.has(ROLLBACK)) {
            throw new BadInput(
                    "a swarm alone runs services, and this node is in none: \"overlay-node swarm init\" begins one");
        }
    }

    /** Reads the field {@value #NAME} of a request; empty: it has none. */
    public static Optional<TaskChange> of(JsonNode request) {
        JsonNode value = request.get(NAME);
        return value == null || value.isNull()
                ? Optional.empty()
                : Optional.of(new TaskChange(new RequestFields(
                        value,
                        "program",
                        "image",
                        "arguments",
                        "environment",
                        "withoutEnvironment",
                        "directory",
                        "user",
                        "mounts",
                        "withoutMounts",
                        "secrets",
                        "withoutSecrets",
                        "force",
                        "cpus",
                        "memory",
                        "stopSignal",
                        "stopGrace",
                        "restart",
                        "replicas",
                        "everyNode",
                        "constraints",
                        "withoutConstraints",
                        "spread",
                        "mostOnNode",
                        "reserveCpus",
                        "reserveMemory",
                        "atATime",
                        "pause",
                        "order",
                        "onFailure")));
    }

    /**
     * Describes the tasks of a new service.
     *
     * @throws BadInput something cannot be, or nothing is to run
     */
    public Tasks create() {
        List<String> program = fields.texts("program");
        String image = fields.text("image");
        if (program.isEmpty() == (image == null)) {
            throw new BadInput("a service runs either an image or a program: \"image\":\"nginx\", or"
                    + " \"program\":[\"/usr/bin/api\",\"--port\",\"80\"]");
        }
        return of(() -> {
            TaskSpec spec = image == null ? TaskSpec.program(program.toArray(String[]::new)) : TaskSpec.image(image);
            return apply(new Tasks(spec, fields.yesOrNo("everyNode") ? Replicas.onEveryNode() : Replicas.of(1)));
        });
    }

    /**
     * Changes the tasks of a service.
     *
     * @throws BadInput something cannot be
     */
    public Tasks change(Tasks before) {
        return of(() -> apply(before));
    }

    private interface Step {
        Tasks run();
    }

    private static Tasks of(Step step) {
        try {
            return step.run();
        } catch (IllegalArgumentException e) {
            throw new BadInput(String.valueOf(e.getMessage()), e);
        }
    }

    private Tasks apply(Tasks before) {
        return new Tasks(spec(before.spec()), replicas(before.replicas()));
    }

    private TaskSpec spec(TaskSpec before) {
        TaskSpec spec = secrets(command(before));
        for (String name : fields.texts("withoutEnvironment")) {
            spec = spec.noEnvironment(name);
        }
        List<String> variables = fields.texts("environment");
        for (int i = 0; i < variables.size(); i++) {
            String variable = variables.get(i);
            int equals = variable.indexOf('=');
            Matcher mistyped = MISTYPED_VARIABLE.matcher(equals < 0 ? variable : variable.substring(0, equals));
            if (equals < 0 || mistyped.matches()) { // a value in Base64 may end with "="
                throw new BadInput(
                        "environment variable " + (mistyped.matches() ? mistyped.group(1) : "number " + (i + 1))
                                + " has no \"=\" after its name: expected NAME=VALUE");
            }
            spec = spec.environment(variable.substring(0, equals), variable.substring(equals + 1));
        }
        for (String inside : fields.texts("withoutMounts")) {
            spec = spec.noMount(inside);
        }
        List<String> mounts = fields.texts("mounts");
        if (!mounts.isEmpty() && !before.kind().equals(TaskSpec.IMAGE)) {
            throw new BadInput(
                    "a program sees the files of its host as they are: leave out the mount " + mounts.getFirst());
        }
        for (String mount : mounts) {
            spec = spec.mount(mount);
        }
        spec = fields.yesOrNo("force") ? spec.again() : spec;
        String directory = fields.text("directory");
        spec = directory == null ? spec : spec.directory(directory);
        String user = fields.text("user");
        spec = user == null ? spec : spec.user(user);
        String cpus = fields.text("cpus");
        spec = cpus == null ? spec : spec.cpus(processors(cpus));
        String memory = fields.text("memory");
        spec = memory == null ? spec : spec.memory(bytes(memory));
        String signal = fields.text("stopSignal");
        Duration grace = time("stopGrace");
        if (signal != null || grace != null) {
            spec = spec.stop(
                    signal == null ? null : signal.toUpperCase(Locale.ROOT), grace == null ? spec.stopGrace() : grace);
        }
        String restart = fields.text("restart");
        return restart == null ? spec : spec.restart(TaskSpec.Restart.parse(restart));
    }

    private TaskSpec secrets(TaskSpec before) {
        TaskSpec spec = before;
        List<String> there = before.secrets().stream().map(TaskSecret::source).toList();
        for (String name : fields.texts("withoutSecrets")) {
            if (!there.contains(name)) {
                throw new BadInput("the service has no secret " + name + " to lose: it has " + there);
            }
            spec = spec.noSecret(name);
        }
        for (String secret : fields.texts("secrets")) {
            spec = spec.secret(TaskSecret.parse(secret));
        }
        return spec;
    }

    private TaskSpec command(TaskSpec before) {
        List<String> program = fields.texts("program");
        String image = fields.text("image");
        List<String> arguments = fields.texts("arguments");
        boolean isImage = before.kind().equals(TaskSpec.IMAGE);
        if (isImage ? !program.isEmpty() : image != null) {
            throw new BadInput(
                    isImage
                            ? "the service runs an image: it cannot run a program instead, make another service for that"
                            : "the service runs a program: it cannot run an image instead, make another service for that");
        }
        if (!isImage && fields.has("program") && program.isEmpty()) {
            throw new BadInput("the program is empty: give the one that the tasks are to run");
        }
        var command = new ArrayList<>(program.isEmpty() ? before.command() : program);
        if (image != null) {
            command.set(0, image);
        }
        if (fields.has("arguments")) {
            command.subList(1, command.size()).clear();
            command.addAll(arguments);
        }
        return before.command(command);
    }

    private Replicas replicas(Replicas before) {
        Replicas replicas = before;
        Integer count = fields.whole("replicas");
        replicas = count == null ? replicas : replicas.count(count);
        for (String gone : fields.texts("withoutConstraints")) {
            replicas = replicas.noConstraint(gone);
        }
        for (String constraint : fields.texts("constraints")) {
            replicas = replicas.constraint(constraint);
        }
        for (String key : fields.texts("spread")) {
            replicas = replicas.spread(key);
        }
        Integer most = fields.whole("mostOnNode");
        replicas = most == null ? replicas : replicas.mostOnNode(most);
        String cpus = fields.text("reserveCpus");
        String memory = fields.text("reserveMemory");
        replicas = replicas.reserve(
                cpus == null ? replicas.reservedCpus() : processors(cpus),
                memory == null ? replicas.reservedMemory() : bytes(memory));
        return replicas.exchange(exchange(replicas.exchange()));
    }

    private Exchange exchange(Exchange before) {
        Integer atATime = fields.whole("atATime");
        Duration pause = time("pause");
        return new Exchange(
                atATime == null ? before.atATime() : atATime,
                pause == null ? before.pause() : pause,
                choice("order", before.isStartFirst(), "start-first", "stop-first"),
                choice("onFailure", before.isTakenBack(), "rollback", "pause"));
    }

    private boolean choice(String field, boolean before, String yes, String no) {
        String text = fields.text(field);
        if (text == null) {
            return before;
        }
        if (!text.equalsIgnoreCase(yes) && !text.equalsIgnoreCase(no)) {
            throw new BadInput("\"" + field + "\" " + text + ": allowed are " + yes + " and " + no);
        }
        return text.equalsIgnoreCase(yes);
    }

    private @Nullable Duration time(String field) {
        String text = fields.text(field);
        return text == null ? null : NodeFile.duration(text);
    }

    private static double processors(String text) {
        if (!NUMBER.matcher(text.strip()).matches()) { // the JDK would also read Infinity, 0x1p3 and 2d
            throw new BadInput("\"" + text + "\" processors: allowed is a number like 0.5 or 2");
        }
        return Double.parseDouble(text);
    }

    /** Reads 512k, 64M, 64MB, 1.5g or a number of bytes. */
    private static long bytes(String text) {
        Matcher size = SIZE.matcher(text.strip().toLowerCase(Locale.ROOT));
        Integer shift = size.matches() ? SHIFTS.get(size.group(2)) : null;
        if (shift == null) {
            throw new BadInput("memory \"" + text + "\": allowed is a number of bytes, or one like 512k, 64M, 1.5G");
        }
        return Math.round(Double.parseDouble(size.group(1)) * (1L << shift));
    }
}
