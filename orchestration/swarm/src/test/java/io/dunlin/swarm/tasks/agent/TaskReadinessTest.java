package io.dunlin.swarm.tasks.agent;

import static io.dunlin.swarm.tasks.agent.ScriptedNode.PROGRAM;
import static io.dunlin.swarm.tasks.agent.ScriptedNode.service;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.cluster.state.Command;
import io.dunlin.cluster.state.PublishedPort;
import io.dunlin.cluster.state.ServiceEntry;
import io.dunlin.lb.Readiness;
import io.dunlin.lb.ServicePort;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.ProbeResult;
import io.dunlin.swarm.TaskHealthCheck;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.service.stored.ServiceCodec;
import io.dunlin.swarm.tasks.SteppedSwarm;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests when a task receives traffic, depending on its health checks and ports, on virtual time. */
class TaskReadinessTest {
    private static final TaskSpec CHECKED =
            PROGRAM.set(TaskOption.HEALTH_CMD, List.of("check")).set(TaskOption.HEALTH_INTERVAL, ofSeconds(10));
    private static final ScriptedNode.Probe PASSING = _ -> new ProbeResult(true, "");
    private static final ScriptedNode.Probe FAILING = _ -> new ProbeResult(false, "no\tdatabase\n");

    private final ScriptedNode node = new ScriptedNode();

    @AfterEach
    void close() {
        node.close();
    }

    private void assertServesInItsFirstRun() {
        assertThat(node.readiness).isEqualTo(Readiness.READY);
        assertThat(node.status()).isEqualTo("RUNNING HEALTHY");
        assertThat(node.runs).hasSize(1);
    }

    @Test
    void aTaskGetsTrafficOnlyWhileItIsHealthyAndIsThenRestarted() {
        node.assign(CHECKED);
        node.advance(9);
        assertThat(node.readiness).isEqualTo(Readiness.STARTING);
        assertThat(node.status()).isEqualTo("STARTING STARTING waiting for the health check to pass");
        node.advance(1);
        assertServesInItsFirstRun();

        node.probe = FAILING;
        node.advance(20);
        node.probe = PASSING; // A success resets the count.
        node.advance(10);
        node.probe = FAILING;
        node.advance(29);
        assertServesInItsFirstRun();

        node.advance(1);
        assertThat(node.readiness).isEqualTo(Readiness.UNHEALTHY);
        assertThat(node.status()).isEqualTo("FAILED UNHEALTHY unhealthy: no database; restarting in 500 ms");
        assertThat(node.task().details().failures()).isOne();
        assertThat(node.runs.getFirst().isEnded).isTrue();
        node.advance(1);
        assertThat(node.runs).hasSize(2);
        assertThat(node.readiness).isEqualTo(Readiness.STARTING);
    }

    @Test
    void failuresDuringTheStartPeriodDoNotCount() {
        node.probe = FAILING;
        node.assign(CHECKED.set(TaskOption.HEALTH_START_PERIOD, ofSeconds(100))
                .set(TaskOption.HEALTH_START_INTERVAL, ofSeconds(40)));
        node.advance(119);
        assertThat(node.status()).startsWith("STARTING STARTING");
        node.advance(1);
        assertThat(node.status()).startsWith("FAILED UNHEALTHY");
        assertThat(node.probes).containsExactly(40L, 80L, 100L, 110L, 120L);
    }

    @Test
    void aSuccessEndsTheStartPeriod() {
        node.assign(CHECKED.set(TaskOption.HEALTH_START_PERIOD, Duration.ofMinutes(10)));
        node.advance(5);
        node.probe = FAILING;
        node.advance(30);
        assertThat(node.status()).startsWith("FAILED UNHEALTHY");
        assertThat(node.probes).containsExactly(5L, 15L, 25L, 35L);
    }

    @Test
    void optionsOverrideTheImagesCheckOneByOne() {
        node.imageCheck = Optional.of(
                new TaskHealthCheck(List.of("own"), ofSeconds(7), Duration.ZERO, 5, Duration.ZERO, Duration.ZERO));
        node.probe = command -> new ProbeResult(false, command.toString());
        node.assign(PROGRAM.set(TaskOption.HEALTH_RETRIES, 2).set(TaskOption.HEALTH_INTERVAL, Duration.ZERO));
        node.advance(14);
        assertThat(node.status()).startsWith("FAILED UNHEALTHY unhealthy: [own]");
        assertThat(node.probes).containsExactly(7L, 14L);
    }

    @Test
    void noHealthcheckDisablesTheImagesCheck() {
        node.imageCheck = Optional.of(
                new TaskHealthCheck(List.of("own"), ofSeconds(1), Duration.ZERO, 0, Duration.ZERO, Duration.ZERO));
        node.assign(PROGRAM.set(TaskOption.NO_HEALTHCHECK, true));
        node.advance(60);
        assertThat(node.status()).isEqualTo("RUNNING NONE");
        assertThat(node.probes).isEmpty();
    }

    @Test
    void anEngineThatDoesNotAnswerKillsNoTask() {
        node.assign(CHECKED.set(TaskOption.HEALTH_RETRIES, 1));
        node.advance(10);
        node.isEngineUp = false;
        node.advance(300);
        assertThat(node.readiness).isEqualTo(Readiness.READY);
        assertThat(node.status()).isEqualTo("RUNNING HEALTHY cannot run the health check: connection refused");
        node.isEngineUp = true;
        node.advance(10);
        assertServesInItsFirstRun();
    }

    @Test
    void aProbeThatTimesOutBecauseTheNodeStalledKillsNoTask() {
        node.assign(CHECKED.set(TaskOption.HEALTH_RETRIES, 1).set(TaskOption.HEALTH_TIMEOUT, ofSeconds(1)));
        node.advance(10);
        node.probe = _ -> {
            node.time.sleep(ofSeconds(1));
            return new ProbeResult(false, "timeout");
        };
        node.advance(10);
        node.time.jump(ofSeconds(60));
        node.advance(10);
        assertServesInItsFirstRun();

        node.advance(1); // The same timeout counts when the node is responsive.
        assertThat(node.status()).startsWith("FAILED UNHEALTHY");
    }

    @Test
    void anAdoptedTaskIsProbedAtOnceAndStaysRunning() {
        node.assign(CHECKED);
        node.advance(12);
        long since = node.task().sinceMillis();
        node.crash();
        node.restart();
        assertServesInItsFirstRun();

        node.crash();
        node.probe = FAILING;
        node.restart();
        node.advance(4);
        assertThat(node.readiness).isEqualTo(Readiness.STARTING);
        node.probe = PASSING;
        node.advance(1);
        assertServesInItsFirstRun();
        assertThat(node.task().sinceMillis()).isEqualTo(since);
    }

    @Test
    void theServicesCheckWaitsForASlowStartButRestartsATaskThatStopsResponding() {
        node.assign(PROGRAM, service().health(HealthCheck.tcp(80)));
        node.advance(90);
        assertThat(node.status())
                .isEqualTo("FAILED STARTING waiting for the health check to pass: no response on tcp:80");
        node.tcpPorts = Set.of(80);
        node.advance(1);
        assertServesInItsFirstRun();

        node.tcpPorts = Set.of();
        node.advance(15);
        assertThat(node.status()).startsWith("FAILED UNHEALTHY unhealthy: no response on tcp:80; restarting");
    }

    @Test
    void aMistakenChangeOfTheCheckStopsTheTrafficButNotTheTask() {
        node.tcpPorts = Set.of(80);
        node.assign(PROGRAM);
        node.change(service().health(HealthCheck.tcp(81)));
        assertThat(node.readiness).isEqualTo(Readiness.READY);
        node.advance(120);
        assertThat(node.readiness).isEqualTo(Readiness.UNHEALTHY);
        assertThat(node.status()).isEqualTo("FAILED UNHEALTHY unhealthy: no response on tcp:81");

        node.change(service().health(HealthCheck.tcp(80)));
        assertServesInItsFirstRun();
    }

    @Test
    void aTaskThatNeedNotListenRunsAtOnceButGetsTrafficOnlyOnItsOpenPorts() {
        node.assign(
                PROGRAM.set(TaskOption.NO_PORT_WAIT, true), service().port(80).port(443));
        assertThat(node.status()).isEqualTo("RUNNING NONE not listening on TCP port 80, 443");
        assertThat(node.readiness).isEqualTo(Readiness.except(Set.of(80, 443)));
        node.advance(120);
        assertThat(node.status()).startsWith("RUNNING");

        node.tcpPorts = Set.of(80);
        node.advance(2);
        assertThat(node.readiness).isEqualTo(Readiness.except(Set.of(443)));
    }

    @Test
    void aTaskThatNeedNotListenGetsTimeToDoSoIfOtherTasksServeItsPorts() {
        node.isServedByOthers = true;
        node.assign(PROGRAM.set(TaskOption.NO_PORT_WAIT, true), service().port(80));
        node.advance(29);
        assertThat(node.status()).isEqualTo("STARTING NONE waiting for the task to listen on TCP port 80");
        node.advance(2);
        assertThat(node.status()).isEqualTo("RUNNING NONE not listening on TCP port 80");
    }

    @Test
    void eachPortIsFollowedForTheTasksLife() {
        node.assign(PROGRAM, service().port(81));
        node.advance(6);
        assertThat(node.status()).isEqualTo("STARTING NONE waiting for the task to listen on TCP port 81");
        node.tcpPorts = Set.of(80);
        node.advance(1);
        assertThat(node.readiness).isEqualTo(Readiness.STARTING);

        node.change(service().port(80).port(443));
        assertThat(node.status()).isEqualTo("RUNNING NONE not listening on TCP port 443");
        assertThat(node.readiness).isEqualTo(Readiness.except(Set.of(443)));

        node.tcpPorts = Set.of(80, 443);
        node.advance(1);
        assertThat(node.status()).isEqualTo("RUNNING NONE");
        node.tcpPorts = Set.of();
        node.advance(2);
        assertThat(node.status()).isEqualTo("RUNNING NONE not listening on TCP port 80, 443");
        assertThat(node.readiness).isEqualTo(Readiness.except(Set.of(80, 443)));
        assertThat(node.runs).hasSize(1);
    }

    @Test
    void aClosedTcpPortDoesNotBlockAUdpPort() {
        node.assign(PROGRAM, service().port(53).port(ServicePort.parse("53/udp")));
        assertThat(node.readiness).isEqualTo(Readiness.STARTING);
        node.udpPorts = Set.of(53);
        node.advance(1);
        assertThat(node.readiness).isEqualTo(Readiness.except(Set.of(53)));
    }

    /** Stops a task that has a host-mode port, an open connection, and a substitute on another node. */
    private boolean isDrainedPromptly(ServiceSpec spec, PublishedPort... others) {
        node.isServedByOthers = true;
        node.hasConnections = true;
        node.tcpPorts = Set.of(80);
        node.assign(PROGRAM.stop(null, Duration.ofMinutes(1)));
        ServiceEntry service = node.swarm.service();
        var ports = new ArrayList<>(List.of(others));
        ports.add(new PublishedPort(PublishedPort.Protocol.TCP, 8080, 80, true));
        var settings = new TreeMap<>(service.settings());
        settings.putAll(
                ServiceCodec.entry(service.id(), service.network(), spec).settings());
        node.swarm.commit(node.swarm.leader, new Command.UpdateService(service.id(), ports, settings));
        node.advance(2);

        node.unassign();
        node.advance(3);
        return node.runs.getFirst().isEnded;
    }

    @Test
    void tasksOnOtherNodesDoNotProlongTheDrainOfAHostPort() {
        assertThat(isDrainedPromptly(ServiceSpec.named(SteppedSwarm.SERVICE))).isTrue();
    }

    @Test
    void aHostPortDoesNotShortenTheDrainOfAnIngressPort() {
        var ingress = new PublishedPort(PublishedPort.Protocol.TCP, 8081, 80, false);
        assertThat(isDrainedPromptly(ServiceSpec.named(SteppedSwarm.SERVICE), ingress))
                .isFalse();
    }

    @Test
    void aHostPortDoesNotShortenTheDrainOfAServicePort() {
        assertThat(isDrainedPromptly(ServiceSpec.named(SteppedSwarm.SERVICE).port(80)))
                .isFalse();
    }
}
