package io.dunlin.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cli.MemoryCommands.Result;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Tests the meanings of flags that {@link EngineApiDifferentialNamespaceTest} takes from Docker, in an in-memory swarm. */
@Timeout(120)
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "expects the paths and the environment of Unix")
class DockerFlagsTest {
    private static final String OLD = "sha256:" + "1".repeat(64);
    private static final String NEW = "sha256:" + "2".repeat(64);

    @TempDir
    private Path directory;

    private MemoryCommands node;

    @BeforeEach
    void start() throws IOException {
        node = new MemoryCommands(directory);
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private TaskSpec create(String arguments) throws IOException {
        node.ok("service create -d --name web --replicas 0 " + arguments);
        return node.spec("web");
    }

    private TaskSpec update(String flags) throws IOException {
        node.ok("service update -d " + flags + " web");
        return node.spec("web");
    }

    @Test
    void aTagIsResolvedWheneverTheImageIsGiven() throws IOException {
        node.digests.put("shop:latest", OLD);
        TaskSpec created = create("shop");
        assertThat(created.command()).containsExactly("shop:latest@" + OLD);
        assertThat(update("--image shop:latest")).isEqualTo(created);
        assertThat(update("--image docker.io/library/shop@" + OLD)).isEqualTo(created);

        node.digests.put("shop:latest", NEW);
        assertThat(update("--label-add a=b")).isEqualTo(created);
        assertThat(node.run("service update --image shop web").err()).doesNotContain("warning");
        assertThat(node.spec("web")).isEqualTo(created.command(List.of("shop:latest@" + NEW)));
        assertThat(update("--no-resolve-image --image shop").command()).containsExactly("shop");
    }

    @Test
    void theListOfTasksOmitsTheDigest() {
        node.digests.put("shop:1", OLD);
        node.ok("service create --name web --update-monitor 1ms shop:1");
        assertThat(node.ok("service ps web")).contains(" shop:1 ");
    }

    @Test
    void anImageThatNoRegistryHasForcesTheUpdate() throws IOException {
        TaskSpec created = create("local");
        assertThat(created.command()).containsExactly("local");
        assertThat(update("--no-resolve-image --image local:latest")).isEqualTo(created);

        Result updated = node.run("service update --image local web");
        assertThat(updated.code()).isZero();
        assertThat(updated.err()).contains("warning: no registry gave the digest of image local");
        assertThat(node.spec("web")).isEqualTo(created.again());
    }

    @Test
    void aBindMountInTheLongSyntaxNeedsItsSource() throws IOException {
        TaskSpec spec = create("--mount type=bind,src=/a,dst=/b --mount /c:/d box");
        assertThat(spec.all(TaskOption.MOUNT)).containsExactly(TaskMount.bind("/a", "/b"));
        assertThat(spec.mounts()).containsExactly("/c:/d");
    }

    @Test
    void aStoredShortMountIsNotReplacedForItsSpelling() throws IOException {
        TaskSpec created = create("--mount /a:/b:ro --mount /c:/d/ box");
        assertThat(update("--mount-add type=bind,src=/a,dst=/b,ro --mount-add type=bind,src=/c,dst=/d"))
                .isEqualTo(created);

        TaskSpec changed =
                update("--mount-add type=bind,src=/a,dst=/b --mount-rm /d --mount-add type=bind,src=/c,dst=/d");
        assertThat(changed.mounts()).isEmpty();
        assertThat(changed.all(TaskOption.MOUNT))
                .containsExactly(TaskMount.bind("/a", "/b"), TaskMount.bind("/c", "/d"));
    }

    @Test
    void theFirstPlaceholderTurnsTemplatesOn() throws IOException {
        assertThat(create("-e A=b box").isSet(TaskOption.TEMPLATES)).isFalse();
        assertThat(update("--env-add SLOT={{.Task.Slot}}").isSet(TaskOption.TEMPLATES))
                .isTrue();
        assertThat(node.run("service create --name other -e A={{name}} box").err())
                .contains("--templates=false");
    }

    @Test
    void literalBracesStayLiteral() throws IOException {
        assertThat(create("--templates=false -e A={{name}} box").isSet(TaskOption.TEMPLATES))
                .isFalse();
        assertThat(update("--env-add B={{.Task.Slot}}").isSet(TaskOption.TEMPLATES))
                .isFalse();
    }

    @Test
    void aBareVariableIsCopiedFromTheCommandsEnvironment() throws IOException {
        assertThat(create("-e PATH box").environment()).containsExactly("PATH=" + System.getenv("PATH"));
        assertThat(node.run("service update --env-add DUNLIN_NOT_SET web").code())
                .isEqualTo(2);
    }

    @Test
    void anEmptyValueRemovesASetting() throws IOException {
        assertThat(create("-t -u 7 -w /tmp --stop-signal USR1 box").isSet(TaskOption.TTY))
                .isTrue();
        TaskSpec spec = update("--user '' --workdir '' --stop-signal ''");
        assertThat(spec.user()).isEmpty();
        assertThat(spec.directory()).isEmpty();
        assertThat(spec.stopSignal()).isEmpty();
    }

    @Test
    void twoFilesCannotHaveOneTarget() {
        for (String kind : List.of("secret", "config")) {
            assertThat(node.run("service create --name web --%1$s source=a,target=x --%1$s source=b,target=x box"
                                    .formatted(kind))
                            .err())
                    .contains("two " + kind + "s have the target");
        }
    }

    @Test
    void aLogDriverReplacesTheLogOptions() throws IOException {
        TaskSpec created = create("--log-driver local --log-opt a=1 --log-opt b=2 box");
        assertThat(update("--log-driver local --log-opt b=2 --log-opt a=1")).isEqualTo(created);
        assertThat(update("--log-driver local --log-opt b=3").all(TaskOption.LOG_OPT))
                .containsExactly(Map.entry("b", "3"));
    }

    @Test
    void theHealthOptionsAndNoHealthcheckReplaceEachOther() throws IOException {
        create("--health-cmd true --health-retries 9 box");
        TaskSpec disabled = update("--no-healthcheck");
        assertThat(disabled.get(TaskOption.HEALTH_RETRIES)).isEmpty();
        assertThat(update("--health-interval 1s").isSet(TaskOption.NO_HEALTHCHECK))
                .isFalse();
        assertThat(update("--no-healthcheck")).isEqualTo(disabled);
        assertThat(update("--health-cmd ''").isSet(TaskOption.NO_HEALTHCHECK)).isFalse();
    }

    @Test
    void anAddedCapabilityIsGrantedWhateverWasDropped() throws IOException {
        create("--cap-drop ALL --cap-drop CHOWN --cap-add SYS_TIME --cap-drop SYS_TIME box");
        TaskSpec spec = update("--cap-add CHOWN --cap-add SYS_TIME");
        assertThat(spec.all(TaskOption.CAP_ADD)).containsExactly("SYS_TIME", "CHOWN");
        assertThat(spec.all(TaskOption.CAP_DROP)).containsExactly("ALL");
    }

    @Test
    void aResolverOptionWithAnotherValueIsNotRemoved() throws IOException {
        TaskSpec created = create("--dns-option ndots:2 box");
        assertThat(update("--dns-option-rm ndots:5")).isEqualTo(created);
        assertThat(update("--dns-option-rm ndots:2").all(TaskOption.DNS_OPTION)).isEmpty();
    }

    @Test
    void theRollbackFlagUndoesTheLastUpdateOnly() throws IOException {
        create("v1");
        TaskSpec second = update("--image v2");
        update("--constraint-add node.role==worker");
        assertThat(update("--rollback")).isEqualTo(second);
        assertThat(node.swarm().service(null, "web").replicas().constraints()).isEmpty();
    }
}
