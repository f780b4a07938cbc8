package io.dunlin.agent.pod;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.kubernetes.Backend;
import io.dunlin.kubernetes.ClusterView;
import io.dunlin.kubernetes.Pod;
import io.dunlin.kubernetes.ServicePort;
import io.dunlin.kubernetes.pairs.Answer;
import io.dunlin.kubernetes.routing.Dispatcher;
import io.dunlin.kubernetes.routing.ProxyTrials;
import io.dunlin.node.Explanation;
import io.dunlin.vxlan.wire.IpAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.SocketTimeoutException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Sends nothing: the connectors only record their use. Port 81 refuses connections, and port 82 times out. */
class PodExplainerTest implements Dispatcher.Agents {
    private static final Pod OWN = pod("own", 1, false);
    private static final Pod GOOD = pod("good", 2, true);
    private static final Pod OTHER_KEY = pod("other-key", 3, false);
    private static final Pod STRICT_OTHER_KEY = pod("strict-other-key", 4, true);

    private static final ClusterView VIEW = ClusterView.of(
            List.of(OWN, GOOD, OTHER_KEY, STRICT_OTHER_KEY),
            Map.of(
                    new InetSocketAddress(ip("10.96.0.1"), 80), service(GOOD, OTHER_KEY),
                    new InetSocketAddress(ip("10.96.0.2"), 80), service(STRICT_OTHER_KEY, GOOD),
                    new InetSocketAddress(ip("10.96.0.3"), 80),
                            new ServicePort("web.shop", List.of(), List.of(GOOD), Duration.ZERO)));

    private final List<String> attempts = new ArrayList<>();
    private final PodExplainer explainer = new PodExplainer(
            OWN.address(),
            () -> VIEW,
            new Dispatcher(
                    OWN.address(), this, new ProxyTrials((_, _) -> {}, () -> 0), () -> true, () -> 0, new Random(1)),
            target -> connect("overlay", target),
            target -> connect("kernel", target));

    private static InetAddress ip(String text) {
        return IpAddress.parse(text).toInetAddress();
    }

    private static Pod pod(String name, int number, boolean isStrict) {
        return new Pod(name, "shop", name, ip("10.1.0." + number), isStrict);
    }

    private static ServicePort service(Pod... pods) {
        List<Pod> members = List.of(pods);
        List<Backend> backends = members.stream()
                .map(pod -> new Backend(new InetSocketAddress(pod.address(), 8080), pod))
                .toList();
        return new ServicePort("web.shop", backends, members, Duration.ZERO);
    }

    private void connect(String path, InetSocketAddress target) throws IOException {
        attempts.add(path);
        if (target.getPort() == 81) {
            throw new ConnectException("Connection refused");
        }
        if (target.getPort() == 82) {
            throw new SocketTimeoutException("Connect timed out");
        }
    }

    @Override
    public Answer ask(Pod pod, int port, long since) {
        return peek(pod, port);
    }

    @Override
    public Answer peek(Pod pod, int port) {
        return pod.equals(GOOD)
                ? new Answer.Served(pod.uid(), false)
                : new Answer.Unserved(Answer.Obstacle.WRONG_KEY, "it has another key", false);
    }

    @Override
    public void prepare(Pod pod) {}

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            # target        | verdict     | keys       | attempts       | text
            10.1.0.2:80     | REACHABLE   | OK         | overlay        | encrypted to pod good.shop
            10.1.0.2:81     | UNREACHABLE | OK         | overlay        | DUNLIN_ALLOW_FROM
            10.1.0.2:82     | UNREACHABLE | OK         | overlay        | UDP port 7948
            10.1.0.3:80     | REACHABLE   | WARNING    | kernel         | another key: give both pods the same Secret
            10.1.0.4:80     | UNREACHABLE | ''         | ''             | is strict, and it has another key
            10.1.0.9:81     | UNREACHABLE | WARNING    | kernel         | it is not a member
            10.1.0.1:80     | REACHABLE   | OK         | kernel         | does not leave this pod
            127.0.0.1:80    | REACHABLE   | OK         | kernel         | does not leave this pod
            10.96.0.1:80    | REACHABLE   | OK WARNING | overlay kernel | ready pods: 2
            10.96.0.2:80    | REACHABLE   | OK         | overlay        | calls avoid a backend: pod strict-other-key
            10.96.0.3:80    | UNREACHABLE | ''         | ''             | has no ready pod
            10.1.0.2:53/udp | UNREACHABLE | FAILED     | ''             | use TCP
            10.1.0.3:53/udp | UNKNOWN     | WARNING    | ''             | because it is UDP
            """)
    void eachPathSaysWhetherItIsEncrypted(
            String target, Explanation.Verdict verdict, String keys, String paths, String text) {
        Explanation explanation = explainer.explain(target);

        List<String> statuses = explanation.steps().stream()
                .filter(step -> step.stage() == Explanation.Stage.KEYS)
                .map(step -> step.status().name())
                .toList();
        assertThat(explanation.verdict()).isEqualTo(verdict);
        assertThat(String.join(" ", statuses)).isEqualTo(keys);
        assertThat(String.join(" ", attempts)).isEqualTo(paths);
        assertThat(explanation.toString()).contains(text);
    }
}
