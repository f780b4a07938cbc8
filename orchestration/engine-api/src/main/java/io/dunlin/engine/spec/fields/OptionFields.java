package io.dunlin.engine.spec.fields;

import static io.dunlin.engine.spec.fields.Draft.CONTAINER;
import static io.dunlin.engine.spec.fields.Draft.TEMPLATE;

import com.fasterxml.jackson.core.JsonPointer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.BooleanNode;
import com.fasterxml.jackson.databind.node.IntNode;
import com.fasterxml.jackson.databind.node.LongNode;
import com.fasterxml.jackson.databind.node.MissingNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.dunlin.engine.json.Json;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.Ulimit;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Translates the fields that each correspond to one {@link TaskOption}. */
final class OptionFields implements Subject {
    private static final int MAX_HOSTS = 256;
    private static final String HEALTH = CONTAINER + "/Healthcheck";
    private static final String DNS = CONTAINER + "/DNSConfig";

    private static final List<Subject> FIELDS = List.of(
            flag(CONTAINER + "/Init", TaskOption.INIT),
            flag(CONTAINER + "/TTY", TaskOption.TTY),
            flag(CONTAINER + "/OpenStdin", TaskOption.OPEN_STDIN),
            flag(CONTAINER + "/ReadOnly", TaskOption.READ_ONLY),
            flag(CONTAINER + "/Privileges/NoNewPrivileges", TaskOption.NO_NEW_PRIVILEGES),
            text(CONTAINER + "/Hostname", TaskOption.HOSTNAME),
            text(TEMPLATE + "/LogDriver/Name", TaskOption.LOG_DRIVER),
            number(CONTAINER + "/OomScoreAdj", TaskOption.OOM_SCORE_ADJ, OptionFields::signed),
            number(TEMPLATE + "/Resources/Limits/Pids", TaskOption.LIMIT_PIDS, pids -> Math.max(0, signed(pids))),
            number(HEALTH + "/Retries", TaskOption.HEALTH_RETRIES, Draft::count),
            duration(HEALTH + "/Interval", TaskOption.HEALTH_INTERVAL),
            duration(HEALTH + "/Timeout", TaskOption.HEALTH_TIMEOUT),
            duration(HEALTH + "/StartPeriod", TaskOption.HEALTH_START_PERIOD),
            duration(HEALTH + "/StartInterval", TaskOption.HEALTH_START_INTERVAL),
            pairs(CONTAINER + "/Labels", TaskOption.CONTAINER_LABEL),
            pairs(CONTAINER + "/Sysctls", TaskOption.SYSCTL),
            pairs(TEMPLATE + "/LogDriver/Options", TaskOption.LOG_OPT),
            capabilities(CONTAINER + "/CapabilityAdd", TaskOption.CAP_ADD),
            capabilities(CONTAINER + "/CapabilityDrop", TaskOption.CAP_DROP),
            words(CONTAINER + "/Groups", TaskOption.GROUP, false),
            words(DNS + "/Nameservers", TaskOption.DNS, true),
            words(DNS + "/Search", TaskOption.DNS_SEARCH, true),
            words(DNS + "/Options", TaskOption.DNS_OPTION, false),
            new Repeated<>(
                    JsonPointer.compile(CONTAINER + "/Hosts"),
                    TaskOption.HOST,
                    true,
                    OptionFields::writeHosts,
                    OptionFields::readHosts),
            new Repeated<>(
                    JsonPointer.compile(CONTAINER + "/Ulimits"),
                    TaskOption.ULIMIT,
                    false,
                    OptionFields::writeUlimits,
                    OptionFields::readUlimits));

    /** An option with one value. A zero value in the field unsets the option. */
    private record Single<T>(
            JsonPointer field, TaskOption<T> option, Function<T, JsonNode> writer, Function<JsonNode, T> reader)
            implements Subject {
        @Override
        public void write(Rendering out) {
            out.tasks().get(option).ifPresent(value -> out.set(field, writer.apply(value)));
        }

        @Override
        public void read(Draft draft) {
            draft.ifChanged(
                    field.toString(),
                    value -> draft.set(option, reader.apply(value), reader.apply(MissingNode.getInstance())));
        }
    }

    /** A repeatable option. */
    private record Repeated<T>(
            JsonPointer field,
            TaskOption<T> option,
            boolean isOrdered,
            Function<List<T>, JsonNode> writer,
            Function<JsonNode, List<T>> reader)
            implements Subject {
        @Override
        public void write(Rendering out) {
            List<T> values = out.tasks().all(option);
            if (!values.isEmpty()) {
                out.set(field, writer.apply(values));
            }
        }

        @Override
        public void read(Draft draft) {
            draft.ifChanged(field.toString(), values -> {
                if (isOrdered) {
                    draft.setAll(option, reader.apply(values));
                } else {
                    draft.setUnordered(option, reader.apply(values));
                }
            });
        }
    }

    @Override
    public void write(Rendering out) {
        FIELDS.forEach(field -> field.write(out));
    }

    @Override
    public void read(Draft draft) {
        FIELDS.forEach(field -> field.read(draft));
    }

    private static Subject flag(String field, TaskOption<Boolean> option) {
        return new Single<>(JsonPointer.compile(field), option, BooleanNode::valueOf, JsonNode::asBoolean);
    }

    private static Subject text(String field, TaskOption<String> option) {
        return new Single<>(JsonPointer.compile(field), option, TextNode::valueOf, JsonNode::asText);
    }

    private static Subject number(String field, TaskOption<Integer> option, Function<JsonNode, Integer> reader) {
        return new Single<>(JsonPointer.compile(field), option, IntNode::valueOf, reader);
    }

    private static Subject duration(String field, TaskOption<Duration> option) {
        return new Single<>(
                JsonPointer.compile(field), option, value -> LongNode.valueOf(value.toNanos()), Draft::duration);
    }

    private static Subject words(String field, TaskOption<String> option, boolean isOrdered) {
        return new Repeated<>(JsonPointer.compile(field), option, isOrdered, Json::array, Draft::strings);
    }

    private static Subject capabilities(String field, TaskOption<String> option) {
        Function<List<String>, JsonNode> writer = names -> Json.array(names.stream()
                .map(name -> name.equals("ALL") ? name : "CAP_" + name)
                .toList());
        return new Repeated<>(JsonPointer.compile(field), option, false, writer, Draft::strings);
    }

    private static Subject pairs(String field, TaskOption<Map.Entry<String, String>> option) {
        Function<List<Map.Entry<String, String>>, JsonNode> writer = pairs -> {
            ObjectNode object = Json.object();
            pairs.forEach(pair -> object.put(pair.getKey(), pair.getValue()));
            return object;
        };
        return new Repeated<>(JsonPointer.compile(field), option, false, writer, Draft::pairs);
    }

    /** Clamps a number to the range of an int, so that the option's own rule refuses it. */
    private static int signed(JsonNode number) {
        return Math.clamp(number.asLong(), Integer.MIN_VALUE, Integer.MAX_VALUE);
    }

    private static JsonNode writeHosts(List<Map.Entry<String, String>> hosts) {
        return Json.array(hosts.stream()
                .map(host -> host.getValue() + " " + host.getKey())
                .toList());
    }

    /** Reads lines in the format of hosts(5): an address, followed by names. */
    private static List<Map.Entry<String, String>> readHosts(JsonNode lines) {
        var hosts = new ArrayList<Map.Entry<String, String>>();
        for (String line : Draft.strings(lines)) {
            List<String> words = List.of(line.strip().split("\\s+", -1));
            if (words.size() < 2) {
                throw new IllegalArgumentException("\"" + line + "\": expected an address followed by names");
            }
            words.stream().skip(1).forEach(name -> hosts.add(Map.entry(name, words.getFirst())));
        }
        if (hosts.size() > MAX_HOSTS) {
            throw new IllegalArgumentException(hosts.size() + " names: the maximum is " + MAX_HOSTS);
        }
        return hosts;
    }

    private static JsonNode writeUlimits(List<Ulimit> limits) {
        ArrayNode array = Json.array();
        limits.forEach(limit -> array.addObject()
                .put("Name", limit.name())
                .put("Soft", limit.soft())
                .put("Hard", limit.hard()));
        return array;
    }

    private static List<Ulimit> readUlimits(JsonNode limits) {
        return limits.valueStream()
                .map(limit -> new Ulimit(
                        limit.path("Name").asText(),
                        limit.path("Soft").asLong(),
                        limit.path("Hard").asLong()))
                .toList();
    }
}
