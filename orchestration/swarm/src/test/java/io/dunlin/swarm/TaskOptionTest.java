package io.dunlin.swarm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.cluster.state.ClusterState;
import io.dunlin.cluster.state.EncodedTaskSpec;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.cluster.state.ServiceKeys;
import io.dunlin.swarm.service.stored.ParsedService;
import io.dunlin.swarm.service.stored.Rollouts;
import io.dunlin.swarm.service.stored.TaskCodec;
import java.lang.reflect.Modifier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TaskOptionTest {
    private static final ServiceEntry EMPTY = ServiceEntry.of("id", "network", "web");
    private static final TaskSpec IMAGE = TaskSpec.image("nginx");

    private static <T> TaskSpec set(TaskSpec spec, TaskOption<T> option, String text) {
        return spec.set(option, option.parse(text));
    }

    private static <T> String normalized(TaskOption<T> option, String text) {
        TaskSpec stored = TaskCodec.read(
                TaskCodec.of(set(IMAGE, option, text), Replicas.of(1)).run());
        return option.format(stored.get(option).orElseThrow());
    }

    @Test
    void everyConstantIsListedUnderItsOwnName() throws IllegalAccessException {
        var constants = new ArrayList<Object>();
        for (var field : TaskOption.class.getFields()) {
            if (Modifier.isStatic(field.getModifiers())) {
                constants.add(field.get(null));
            }
        }
        assertThat(constants).containsExactlyInAnyOrderElementsOf(TaskOption.all());
        assertThat(TaskOption.all()).extracting(TaskOption::name).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
            health-cmd      | [ -f /ready ]                      | ["/bin/sh","-c","[ -f /ready ]"]
            health-cmd      | ["pg_isready", "-q"]               | ["pg_isready","-q"]
            entrypoint      | sh -c 'exec "$@"'                  | ["sh","-c","exec \\"$@\\""]
            entrypoint      | ``                                 | []
            restart-delay   | 1.5M                               | 1m30s
            health-interval | 250ms                              | 250ms
            cap-add         | cap_net_admin                      | NET_ADMIN
            ulimit          | memlock=-1                         | memlock=-1:-1
            host            | db=[2001:db8::1]                   | db:2001:db8::1
            network         | Alias=db,name=back,alias=sql       | name=back,alias=db,alias=sql
            config          | src=site,target=/site.conf         | source=site,target=site.conf,uid=0,gid=0,mode=0444
            config          | src=c,target=/run/secrets/c        | source=c,target=/run/secrets/c,uid=0,gid=0,mode=0444
            mount           | data:/var//db/:ro                  | type=volume,source=data,target=/var/db,readonly
            mount           | dst=/t,type=TMPFS,tmpfs-size=1k    | type=tmpfs,target=/t,tmpfs-size=1024
            mount           | src=share/a@1,dst=/n               | type=volume,source=share/a@1,target=/n
            mount           | dst=/n,"volume-opt=o=addr=nas,rw"  | type=volume,target=/n,"volume-opt=o=addr=nas,rw"
            """)
    void dockerSyntaxIsStoredInOneForm(String option, String text, String stored) {
        assertThat(normalized(TaskOption.named(option).orElseThrow(), text)).isEqualTo(stored);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            restart-delay   | 5                              | such as 500ms
            restart-window  | 9000h                          | the maximum is 8760h
            health-interval | 5us                            | at least 1ms
            oom-score-adj   | -1001                          | from -1000 to 1000
            cap-drop        | NET_ADMN                       | a Linux capability
            ulimit          | nofile=9:1                     | between 0 and the hard limit
            sysctl          | net.a/../../b=1                | NAME=VALUE
            dns             | example.org                    | an IP address
            mount           | src=/srv,dst=/srv              | type=bind for a host directory
            mount           | src=./srv,dst=/srv             | type=bind for a host directory
            mount           | srv/www:/srv                   | an absolute host path
            mount           | type=bind,src=/a,dst=/b,tmpfs-size=1 | does not apply to type=bind
            mount           | type=volume,taget=/a           | unknown field "taget"
            config          | src=c,target=../c              | config c, target
            """)
    void anInvalidValueNamesTheOptionAndWhatWasExpected(String option, String text, String message) {
        assertThatThrownBy(() -> TaskOption.named(option).orElseThrow().parse(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith("invalid " + option)
                .hasMessageContaining(message);
    }

    @Test
    void aValueReplacesTheOneWithItsKeyInPlace() {
        TaskSpec spec = set(
                set(set(IMAGE, TaskOption.NETWORK, "front"), TaskOption.NETWORK, "back"),
                TaskOption.NETWORK,
                "name=FRONT,alias=www");
        assertThat(spec.all(TaskOption.NETWORK))
                .containsExactly(NetworkAttachment.of("FRONT", "www"), NetworkAttachment.of("back"));
    }

    @Test
    void aValueIsRemovedByItsKeyOrByItself() {
        TaskSpec hosts = set(set(IMAGE, TaskOption.HOST, "db:192.0.2.1"), TaskOption.HOST, "db:192.0.2.2");
        assertThat(hosts.remove(TaskOption.HOST, "db=192.0.2.1").all(TaskOption.HOST))
                .containsExactly(Map.entry("db", "192.0.2.2"));
        assertThat(hosts.remove(TaskOption.HOST, "web")).isEqualTo(hosts);
        assertThat(hosts.remove(TaskOption.HOST, "db")).isEqualTo(IMAGE);
        assertThat(set(IMAGE, TaskOption.CONFIG, "src=site,target=/etc/site").remove(TaskOption.CONFIG, "site"))
                .isEqualTo(IMAGE);
        assertThat(set(IMAGE, TaskOption.CAP_ADD, "KILL").remove(TaskOption.CAP_ADD, "cap_kill"))
                .isEqualTo(IMAGE);
    }

    @Test
    void aSpecificationOfVersion020KeepsItsTextAndItsImageIsNotCheckedUntilItChanges() {
        String stored = "{\"command\":[\"nginx\"],\"kind\":[\"image\"]}";
        ServiceEntry service = EMPTY.settings(new TreeMap<>(Map.of(ServiceKeys.RUN, stored)));
        TaskSpec same = IMAGE.set(TaskOption.INIT, true).set(TaskOption.INIT, false);
        assertThat(TaskCodec.update(service, same, Replicas.of(2), false).run()).isEqualTo(stored);
        assertThat(TaskCodec.readAssigned(stored).isSet(TaskOption.NO_HEALTHCHECK))
                .isTrue();

        String changed =
                TaskCodec.update(service, IMAGE.again(), Replicas.of(2), false).run();
        assertThat(TaskCodec.readAssigned(changed)).isEqualTo(IMAGE.again());
        assertThat(EncodedTaskSpec.minLevel(changed)).isEqualTo(ClusterState.TASKS_LEVEL);
    }

    @Test
    void onlyAVolumeNameThatVersion030CannotReadNeedsFormat8() {
        Map.of("data", 7, "", 7, "{{.Task.Slot}}/data", 7, "share/data", 8, "_data", 8)
                .forEach((name, level) -> {
                    TaskSpec spec = IMAGE.set(TaskOption.MOUNT, TaskMount.volume(name, "/data"));
                    String run = TaskCodec.of(spec, Replicas.of(1)).run();
                    assertThat(EncodedTaskSpec.minLevel(run)).as(name).isEqualTo(level);
                    assertThat(TaskCodec.read(run)).isEqualTo(spec);
                });
    }

    @Test
    void aProgramCannotHaveAContainerOption() {
        assertThatThrownBy(() -> TaskSpec.program("/bin/api").set(TaskOption.READ_ONLY, true))
                .hasMessageContaining("read-only applies only to images");
    }

    private static Replicas readBack(Replicas replicas) {
        ServiceEntry stored = Rollouts.apply(EMPTY, TaskCodec.of(IMAGE, replicas), 0);
        return new ParsedService(stored).desired().replicas();
    }

    @Test
    void rollbacksFollowTheUpdatePolicyUntilTheyHaveTheirOwn() {
        UpdatePolicy update = UpdatePolicy.DEFAULT
                .startFirst(true)
                .monitor(Duration.ofSeconds(9))
                .failureAction(UpdatePolicy.FailureAction.ROLLBACK);
        Replicas replicas = readBack(Replicas.of(2).update(update));
        assertThat(replicas.update()).isEqualTo(update);
        assertThat(replicas.rollback()).isEqualTo(update.failureAction(UpdatePolicy.FailureAction.PAUSE));
        assertThat(readBack(replicas.rollback(UpdatePolicy.DEFAULT)).rollback()).isEqualTo(UpdatePolicy.DEFAULT);
    }

    /** A value that is stored but cannot be read back would make its service impossible to update. */
    @Tag("slow")
    @Test
    void randomTextIsEitherRejectedOrReadBackUnchanged() {
        String[] parts =
                ("type=bind|type=tmpfs|src=/a|src=vol|dst=/b|source=c|target=|name=n|alias=|volume-opt=|tmpfs-mode=|tmpfs-size=|ro|nofile=|net.x="
                                + "|/run/secrets/|,|,|,|=|:|/|\"|'|\\|[|]|[\"a\"]| |\n|\0|{{|.|-1|7|1.5|s|ms|h|::1|a|é|\u2028")
                        .split("\\|", -1);
        var random = new Random(1);
        int accepted = 0;
        for (int i = 0; i < 10_000; i++) {
            String text = random.ints(random.nextInt(1, 7), 0, parts.length)
                    .mapToObj(at -> parts[at])
                    .collect(Collectors.joining());
            for (TaskOption<?> option : List.of(
                    TaskOption.MOUNT,
                    TaskOption.CONFIG,
                    TaskOption.NETWORK,
                    TaskOption.all().get(i % TaskOption.all().size()))) {
                accepted += isReadBack(option, option == TaskOption.MOUNT ? "dst=/b," + text : text) ? 1 : 0;
            }
        }
        assertThat(accepted).isGreaterThan(1000);
    }

    private static <T> boolean isReadBack(TaskOption<T> option, String text) {
        T value;
        try {
            value = option.parse(text);
        } catch (IllegalArgumentException _) {
            return false;
        }
        assertThat(option.parse(option.format(value)))
                .as("%s: %s", option, text)
                .isEqualTo(value);
        return true;
    }
}
