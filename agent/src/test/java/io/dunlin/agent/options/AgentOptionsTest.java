package io.dunlin.agent.options;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.agent.firewall.HostPolicy;
import io.dunlin.agent.log.Console;
import io.dunlin.gossip.transport.HostPort;
import io.dunlin.nio.routing.HostFirewall.Exposure;
import io.dunlin.node.AccessPolicy;
import io.dunlin.node.NetworkSpec.Encryption;
import io.dunlin.node.settings.NodeSettings;
import io.dunlin.node.syntax.TypedAddress;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.overlay.settings.RuleMode;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class AgentOptionsTest {
    @Test
    void aJvmIsPrivateAndEncryptedByDefault() {
        AgentOptions options = AgentOptions.parse("", Map.of("DUNLIN_TASK", "web.1", "DUNLIN_NAME", " "));

        assertThat(options.name()).isEmpty();
        assertThat(options.join()).isEmpty();
        assertThat(options.encryption()).isEqualTo(Encryption.DEFAULT);
        assertThat(options.host()).isEqualTo(new HostPolicy(true, Exposure.LOOPBACK, Set.of()));
        assertThat(options.waitLimit()).isEmpty();
        assertThat(options.log()).isEqualTo(Console.Level.WARN);
    }

    @Test
    void theEnvironmentMeansTheSameAsTheFlag() {
        AgentOptions flag = AgentOptions.parse(
                "name=web,network=backend,join=a,join=[fd00::1]:8000,service=www,encrypted,key-file=k,address=eth0:9000,listen=overlay,wait=90,log=info,",
                Map.of());
        AgentOptions environment = AgentOptions.parse(
                "",
                Map.of(
                        "DUNLIN_NAME",
                        "web",
                        "DUNLIN_NETWORK",
                        "backend",
                        "DUNLIN_JOIN",
                        "a, [fd00::1]:8000",
                        "DUNLIN_SERVICE",
                        "www",
                        "DUNLIN_ENCRYPTED",
                        "TRUE",
                        "DUNLIN_KEY_FILE",
                        "k\r\n",
                        "DUNLIN_ADDRESS",
                        "eth0:9000",
                        "DUNLIN_LISTEN",
                        "overlay",
                        "DUNLIN_WAIT",
                        "1m30s",
                        "DUNLIN_LOG",
                        "info"));

        assertThat(environment).isEqualTo(flag);
        assertThat(flag.join().stream()
                        .map(each -> TypedAddress.parse(each, 7946))
                        .distinct())
                .containsExactly(new HostPort("a", 7946), new HostPort("fd00::1", 8000));
        assertThat(flag.encryption()).isEqualTo(Encryption.REQUIRED);
        assertThat(flag.host().wildcard()).isEqualTo(Exposure.NONE);
        assertThat(flag.address()).contains(new HostPort("eth0", 9000));
        assertThat(flag.mayNameHosts()).isTrue();
    }

    @Test
    void paddingIsAPercentage() {
        assertThat(AgentOptions.parse("", Map.of("DUNLIN_PADDING", "0")).node().get(NodeSettings.PADDING))
                .isZero();
        for (String wrong : List.of("-1", "101", "5%", "off", "0,config=node.yaml")) {
            assertThatThrownBy(() -> AgentOptions.parse("padding=" + wrong, Map.of()))
                    .hasMessageContaining("padding");
        }
    }

    @Test
    void theNameOfTheClusterMayOverrideTheFile() {
        assertThat(AgentOptions.parse("config=node.yaml,cluster=Shop", Map.of())
                        .node()
                        .get(NodeSettings.CLUSTER))
                .isEqualTo("shop");
    }

    @Test
    void advertiseIsTheAddressOfOneHost() {
        assertThat(AgentOptions.parse("token-file=t", Map.of("DUNLIN_ADVERTISE", "192.0.2.1"))
                        .node()
                        .get(NodeSettings.ADVERTISE_HOST))
                .hasToString("192.0.2.1");
        for (String wrong : List.of("host1", "0.0.0.0", "192.0.2.1:7946", "192.0.2.1,config=node.yaml")) {
            assertThatThrownBy(() -> AgentOptions.parse("advertise=" + wrong, Map.of()))
                    .hasMessageContaining("advertise");
        }
    }

    @Test
    void theDeclaredNamesIncludeTheOwnService() {
        AgentOptions options = AgentOptions.parse(
                "service=Api,kubernetes-domain=Shop.svc.cluster.local.",
                Map.of("DUNLIN_OVERLAY_NAME", "Web, kafka", "DUNLIN_KUBERNETES", "unrelated"));

        assertThat(options.names().domain()).contains("shop.svc.cluster.local");
        assertThat(options.names().declared()).containsExactlyInAnyOrder("api", "web", "kafka");
    }

    @Test
    void aNameOrDomainThatWouldProtectTooLittleIsRefused() {
        for (String wrong : List.of("shop", "svc.cluster.local", "$(NAMESPACE).svc.cluster.local")) {
            assertThatThrownBy(() -> AgentOptions.parse("kubernetes-domain=" + wrong, Map.of()))
                    .hasMessageContaining("expected NAMESPACE.svc.CLUSTER_DOMAIN");
        }
        assertThatThrownBy(() -> AgentOptions.parse("overlay-name=web.shop", Map.of()))
                .hasMessageContaining("without dots");
        assertThatThrownBy(() -> AgentOptions.parse("", Map.of("DUNLIN_OVERLAY_NAMES", "web")))
                .hasMessageContaining("did you mean DUNLIN_OVERLAY_NAME?");
    }

    @Test
    void rulesAndLabelsAreRepeatable() {
        AgentOptions flag = AgentOptions.parse(
                "service=db,allow-from=api:5432,allow-from=label=team=ops,allow-mode=audit,label=tier=data,label=canary,multicast",
                Map.of());
        AgentOptions environment = AgentOptions.parse(
                "service=db",
                Map.of(
                        "DUNLIN_ALLOW_FROM",
                        "api:5432, label=team=ops",
                        "DUNLIN_ALLOW_MODE",
                        "audit",
                        "DUNLIN_LABEL",
                        "tier=data canary",
                        "DUNLIN_MULTICAST",
                        "true"));

        assertThat(environment).isEqualTo(flag);
        assertThat(flag.access().policy())
                .isEqualTo(AccessPolicy.allowFrom("api:5432", "label=team=ops").audit());
        assertThat(flag.access().labels()).isEqualTo(Map.of("tier", "data", "canary", ""));
        assertThat(flag.networkSettings(flag.network()).options().hasMulticast())
                .isTrue();
    }

    @Test
    void privateKeepsListenersOnLoopback() {
        AgentOptions flag = AgentOptions.parse("key-file=k,host-port=80,host-port=8081", Map.of());

        assertThat(flag.host()).isEqualTo(new HostPolicy(true, Exposure.LOOPBACK, Set.of(80, 8081)));
        assertThat(AgentOptions.parse("key-file=k", Map.of("DUNLIN_PRIVATE", "true", "DUNLIN_HOST_PORT", "80, 8081")))
                .isEqualTo(flag);
        assertThat(AgentOptions.parse("private,token-file=t,listen=overlay", Map.of())
                        .host())
                .isEqualTo(new HostPolicy(true, Exposure.NONE, Set.of()));
    }

    @Test
    void eachOptOutLeavesTheOtherDefault() {
        AgentOptions plaintext = AgentOptions.parse("plaintext", Map.of());
        AgentOptions shared = AgentOptions.parse("private=false,listen=both", Map.of());

        assertThat(plaintext.encryption()).isEqualTo(Encryption.PLAINTEXT);
        assertThat(plaintext.host().isPrivate()).isTrue();
        assertThat(shared.encryption()).isEqualTo(Encryption.DEFAULT);
        assertThat(shared.host()).isEqualTo(new HostPolicy(false, Exposure.ALL, Set.of()));
    }

    @ParameterizedTest
    @CsvSource({"service=db,SHARED", "'service=db,allow-from=api',OWN", "'service=db,allow-from=api,rules=own',OWN"})
    void onlyAJvmWithoutRulesFollowsItsService(String flag, RuleMode mode) {
        assertThat(AgentOptions.parse(flag, Map.of()).access().ruleMode()).isEqualTo(mode);
    }

    @Test
    void theFlagReplacesAVariable() {
        AgentOptions options = AgentOptions.parse("join=10.1.0.1,state=~/s", Map.of("DUNLIN_JOIN", "not valid!"));

        assertThat(options.join()).containsExactly("10.1.0.1");
        assertThat(options.state()).contains(Path.of(System.getProperty("user.home"), "s"));
    }

    @Test
    void anErrorNamesTheVariable() {
        assertThatThrownBy(() -> AgentOptions.parse("", Map.of("DUNLIN_WAIT", "soon")))
                .hasMessageStartingWith("DUNLIN_WAIT: invalid duration");
    }

    @ParameterizedTest
    @CsvSource({
        "KEYFILE,KEY_FILE",
        "KEY,KEY_FILE",
        "key_file,KEY_FILE",
        "ENCRYPT,ENCRYPTED",
        "NETWORKS,NETWORK",
        "LABELS,LABEL",
        "PRIVAT,PRIVATE",
        "HOST_PORTS,HOST_PORT",
        "ALLOWFROM,ALLOW_FROM",
        "ALLOW,ALLOW_FROM"
    })
    void aMisspelledVariableIsAnError(String given, String meant) {
        assertThatThrownBy(() -> AgentOptions.parse("", Map.of("DUNLIN_" + given, "secret")))
                .isInstanceOf(BadInput.class)
                .hasMessage("unknown environment variable DUNLIN_" + given + ": did you mean DUNLIN_" + meant + "?");
    }

    @ParameterizedTest
    @CsvSource({
        "TASK",
        "TASK_ID",
        "DEMO_OUTSIDE",
        "LAB",
        "LAB_PREFIX",
        "0",
        "HOME",
        "SERVICE_HOST",
        "PORT",
        "KEY",
        "HOST",
        "MAX",
        "HTTP_PORT",
        "PRIVATE_KEY"
    })
    void otherVariablesAreIgnored(String name) {
        assertThat(AgentOptions.parse("key-file=k", Map.of("DUNLIN_" + name, "x")))
                .isEqualTo(AgentOptions.parse("key-file=k", Map.of()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            keyfile=k                      | did you mean key-file?
            token=SWMTKN-1-secret          | did you mean token-file?
            SWMTKN-1-abcdefghijklm-secret  | unknown option "SWMT..."
            token-file=SWMTKN-1-secret     | not the secret itself
            key-file=secretsecret=         | not the secret itself
            token-file=-                   | standard input belongs to the application
            join=host1,host2               | join=A,join=B
            colour=red                     | expected one of name, network
            name                           | needs a value, as in name=web
            name=a,name=b                  | given twice
            name=a b                       | option name:
            name=localhost                 | cannot be resolved
            service=10.0.0.1               | cannot be resolved
            join=http://host1:7946         | not a URL: remove "http://"
            join=a:0                       | has port 0
            join=fd00::1:7946              | ambiguous
            address=0.0.0.0                | other nodes cannot reach
            subnet=10.0.0.0/31             | too small
            listen=host                    | expected both or overlay
            encrypted=yes                  | expected true or false
            wait=-1s                       | invalid duration
            log=loud                       | expected error, warn, info or debug
            encrypted=false                | with plaintext to send clear text
            encrypted,plaintext            | contradicts option encrypted
            listen=both                    | add private=false
            service=db,allow-from=api,rules=shared | give allow-from to every replica
            private,key-file=k,host-port=0 | expected 1 to 65535
            private,key-file=k,host-port=80,81 | host-port=A,host-port=B
            private=false,host-port=80     | has no effect
            token-file=t,subnet=10.1.0.0/24 | cannot be combined with option token-file
            token-file=t,state=s,key-file=k | cannot be combined with option token-file
            allow-from=api                 | add service=NAME
            service=db,allow-from=api,web  | allow-from=A,allow-from=B
            service=db,allow-from=api:0    | option allow-from:
            service=db,allow-mode=audit    | has no effect without rules
            label==ops                     | option label:
            token-file=t,service=db,allow-from=api | a swarm's managers decide this
            config=node.yaml,max-flows=2048 | option max-flows cannot be combined with option config: set it in node.yaml
            token-file=t,cluster=shop      | a swarm's managers decide this
            max-flows=1000                 | option max-flows: invalid maximum number of flows 1000: expected 1024 to
            grace-period=3601              | option grace-period: 3601s is too long
            config=node.yaml,join=a        | set it in node.yaml
            """)
    void aMistakeIsExplainedWithoutRepeatingASecret(String flag, String message) {
        assertThatThrownBy(() -> AgentOptions.parse(flag, Map.of()))
                .isInstanceOf(BadInput.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("-secret")
                .hasMessageNotContaining("secretsecret");
    }

    @Test
    void theStatusPortIsOnAllAddressesUnlessOneIsGiven() {
        assertThat(AgentOptions.parse("status-port=9464", Map.of()).statusPort())
                .contains(new HostPort("0.0.0.0", 9464));
        assertThat(AgentOptions.parse("status-port=127.0.0.1:81", Map.of()).statusPort())
                .contains(new HostPort("127.0.0.1", 81));
        for (String flag : List.of(
                "status-port=0", "status-port=web:80", "data-path-port=65536", "data-path-port=4790,token-file=t")) {
            assertThatThrownBy(() -> AgentOptions.parse(flag, Map.of()))
                    .isInstanceOf(BadInput.class)
                    .hasMessageContaining("-port");
        }
    }

    @Test
    void theVariablesThatKubernetesSetsForServicesAreNoOptions() {
        var links = Map.of(
                "DUNLIN_PORT",
                "tcp://10.0.0.5:7946",
                "DUNLIN_SERVICE_PORT",
                "7946",
                "DUNLIN_STATUS_PORT",
                "tcp://10.0.0.6:9464",
                "DUNLIN_STATUS_SERVICE_PORT",
                "9464");
        assertThat(AgentOptions.parse("", links).statusPort()).isEmpty();
    }
}
