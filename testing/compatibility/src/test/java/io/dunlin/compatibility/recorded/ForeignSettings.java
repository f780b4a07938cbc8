package io.dunlin.compatibility.recorded;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** Settings as another version may have stored them: valid, out of range, unreadable or unknown. */
final class ForeignSettings {
    private static final String PROGRAM = "{\"command\":[\"old\"],\"kind\":[\"program\"]}";

    /** Each row has a key, followed by its values. */
    static final List<List<String>> ALL = List.of(
            List.of("spec", "{}", "{\"ports\":[\"80\"],\"later\":1}", "{\"strategy\":\"later\"}"),
            List.of("timeouts", "1000 2000 3000 4000 5000 6000 7000", "1 2", "soon"),
            List.of("publishedAt", "127.0.0.1", "nowhere"),
            List.of("publishedWith", "snat=true", "later=1"),
            List.of("label.team", "blue", ""),
            List.of("policy.allowFrom", "10.0.0.0/8", "10.0.0.0/8,later:rule=", ""),
            List.of("policy.mode", "audit", "later"),
            List.of(
                    "run",
                    PROGRAM,
                    "{ \"kind\": [\"image\"], \"command\": [\"old:1\"], \"later\": [\"1\"] }",
                    "{\"command\":[\"old\"],\"kind\":[\"program\"],\"stopMillis\":[\"9223372036854775807\"]}",
                    "{\"command\":[\"old\"],\"kind\":[\"program\"],\"restart\":[\"later\"]}",
                    "secrets password\n" + PROGRAM,
                    "v7 back,alias front\n" + PROGRAM,
                    "v8 \n" + PROGRAM,
                    "v99 \n" + PROGRAM),
            List.of("run.kind", "program", "image", "later"),
            List.of("run.changedMillis", "5", "soon"),
            List.of("tasks.replicas", "2", "-1", "-2", "10001", "4294967297", "many"),
            List.of("tasks.constraints", "NODE.ROLE == worker\nnode.labels.zone!=b", "node.later==1", "zone"),
            List.of("tasks.spread", "Node.Labels.zone", "node.later"),
            List.of("tasks.milliCpus", "1", "-1", "9007199254740993", "0.5"),
            List.of("tasks.memoryBytes", "1", "-1", "9223372036854775807", "1g"),
            List.of("tasks.mostOnNode", "1", "-1", "few"),
            List.of("tasks.v7.job", ""),
            List.of("tasks.v7.maxConcurrent", "1", "-1", "few"),
            List.of("tasks.v7.usesNodeDescription", ""),
            List.of("tasks.v7.omitsVip", ""),
            List.of("tasks.v7.credentials", "password", "missing"),
            List.of("tasks.v7.annotation.note", "text"),
            List.of("tasks.v7.annotation.docker.unchanged-updates", "1", "2"),
            List.of("tasks.v7.update.monitorMillis", "0", "-1", "99999999999", "soon"),
            List.of("tasks.v7.update.maxFailureRatio", "0.50", "2", "NaN", "half"),
            List.of("tasks.v7.update.continueOnFailure", ""),
            List.of("tasks.v7.rollback.parallelism", "2", "-1", "few"),
            List.of("tasks.v7.rollback.delayMillis", "1000", "-1"),
            List.of("tasks.v7.rollback.monitorMillis", "1000", "-1"),
            List.of("tasks.v7.rollback.maxFailureRatio", "1", "-1"),
            List.of("tasks.v7.rollback.continueOnFailure", ""),
            List.of("tasks.v7.rollback.startFirst", ""),
            List.of("renewal.atATime", "0", "-1", "few"),
            List.of("renewal.pauseMillis", "99999999999999", "-1", "soon"),
            List.of("renewal.isStartFirst", "false"),
            List.of("renewal.isTakenBack", ""),
            List.of("renewal.wentBack", ""),
            List.of("renewal.progress.of", "0/0"),
            List.of("renewal.progress.state", "PAUSED", "ROLLBACK_COMPLETED", "LATER"),
            List.of("renewal.progress.message", "text"),
            List.of("renewal.progress.startedMillis", "5", "soon"),
            List.of("renewal.progress.completedMillis", "6", "-1"),
            List.of("renewal.progress.finished", "1", "1..x"),
            List.of("renewal.progress.succeeded", "1..2", "x"),
            List.of("renewal.progress.failed", "2 1", "..1", "x..1"),
            List.of("renewal.progress.slots", "2 4..5", "0..2", "x"),
            List.of("renewal.progress.vacated", "1", "1..x"),
            List.of("before.run", PROGRAM, "secrets password\n" + PROGRAM, "v7 front\n" + PROGRAM, "later", ""),
            List.of("before.credentials", "password", "missing"),
            List.of("before.isAutomatic", ""),
            List.of("before.definition.run", ""),
            List.of("before.definition.tasks.replicas", "=3", "=-1", "=many", ""),
            List.of("before.definition.entry.ports", "=TCP:8000:80:false", "=TCP:80", "="),
            List.of("before.definition.entry.hasVip", "=false", "=true"),
            List.of("later", "1"),
            List.of("runtime", "1"),
            List.of("policy.later", "1"),
            List.of("tasks.later", "1"),
            List.of("tasks.v7.later", "1"),
            List.of("tasks.v7.credentials.later", "1"),
            List.of("tasks.v7.update.later", "1"),
            List.of("tasks.v7.rollback.later", "1"),
            List.of("renewal.later", "1"),
            List.of("renewal.progress.later", "1"),
            List.of("before.later", "1"),
            List.of("before.definition.later", "=1"));

    private ForeignSettings() {}

    /** Returns a copy of settings in which one is set to a value from the table, or removed. */
    static SortedMap<String, String> change(Map<String, String> settings, Choices choose) {
        var after = new TreeMap<>(settings);
        List<String> row = choose.among(ALL);
        if (after.remove(row.getFirst()) == null || !choose.oneIn(4)) {
            after.put(row.getFirst(), choose.among(row.subList(1, row.size())));
        }
        return after;
    }
}
