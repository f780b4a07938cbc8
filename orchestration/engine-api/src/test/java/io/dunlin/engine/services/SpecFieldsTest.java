package io.dunlin.engine.services;

import static io.dunlin.engine.services.Services.json;
import static io.dunlin.engine.services.Services.spec;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.dunlin.engine.fixture.Reply;
import io.dunlin.lb.ServicePort;
import io.dunlin.lb.Strategy;
import io.dunlin.node.HealthCheck;
import io.dunlin.node.PublishedPort;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.NetworkAttachment;
import io.dunlin.swarm.Replicas;
import io.dunlin.swarm.ServiceDefinition;
import io.dunlin.swarm.SwarmNetworkSpec;
import io.dunlin.swarm.TaskConfig;
import io.dunlin.swarm.TaskMount;
import io.dunlin.swarm.TaskOption;
import io.dunlin.swarm.TaskSecret;
import io.dunlin.swarm.TaskSpec;
import io.dunlin.swarm.UpdatePolicy;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks what each field means in the service's definition. Reading it back proves little, since it is echoed. */
class SpecFieldsTest {
    private static final String PLATFORMS = "/TaskTemplate/Placement/Platforms";

    private static final String FULL = """
            {'name':'full','Labels':{'team':'shop'},'TaskTemplate':{'ContainerSpec':{
              'Image':'nginx:1.27@sha256:0123','Command':['sh','-c'],'Args':['exec nginx'],'Env':['A=1','B==','A=2'],
              'Dir':'/srv','User':'33:33','StopSignal':'3','StopGracePeriod':0,'Hosts':['192.0.2.7 db database'],
              'Healthcheck':{'Test':['CMD-SHELL','true'],'Interval':2000000000},'CapabilityAdd':['net_admin'],
              'Privileges':{'SELinuxContext':{},'Seccomp':{'Mode':'default'}},'FutureFlag':false,
              'Mounts':[{'Type':'bind','Source':'/made','Target':'/made','BindOptions':{'CreateMountpoint':true}},
                        {'Type':'tmpfs','Target':'/tmp/','TmpfsOptions':{'Mode':1023}}],
              'Secrets':[{'SecretName':'pw','File':{'Name':'db/pw','UID':'70','Mode':256}}],
              'Configs':[{'ConfigName':'cf'}]},
              'Resources':{'Limits':{'NanoCPUs':1500000000,'MemoryBytes':67108864,'Pids':-1},
                           'Reservations':{'NanoCPUs':250400000,'MemoryBytes':1024}},
              'RestartPolicy':{'Condition':'on-failure','MaxAttempts':3},
              'Placement':{'Constraints':['Node.Role == manager'],'MaxReplicas':2,
                           'Preferences':[{'Spread':{'SpreadDescriptor':'node.labels.zone'}}]}},
             'Mode':{'Replicated':{'Replicas':3}},
             'UpdateConfig':{'Delay':1000000000,'FailureAction':'rollback','MaxFailureRatio':0.5,'Order':'start-first'},
             'Networks':[{'Target':'front','Aliases':['www']},{'Target':'back'}],
             'EndpointSpec':{'Ports':[{'Name':'web','TargetPort':80},
                                      {'Protocol':'UDP','TargetPort':53,'PublishedPort':53,'PublishMode':'host'}]}}
            """;

    private Services services;

    @BeforeEach
    void start() throws IOException {
        services = new Services();
    }

    @AfterEach
    void stop() throws IOException {
        services.close();
    }

    @Test
    void fieldsHaveDockersMeaningAndDefaults() throws IOException {
        ServiceDefinition service = services.create(json(FULL));

        TaskSpec expected = TaskSpec.image("nginx:1.27@sha256:0123", "exec nginx")
                .set(TaskOption.TEMPLATES, true)
                .set(TaskOption.ISOLATED, true)
                .set(TaskOption.ENGINE_API, true)
                .set(TaskOption.NO_PORT_WAIT, true)
                .set(TaskOption.ENTRYPOINT, List.of("sh", "-c"))
                .environment("B", "=")
                .environment("A", "2")
                .directory("/srv")
                .user("33:33")
                .stop("QUIT", Duration.ZERO)
                .set(TaskOption.HOST, Map.entry("db", "192.0.2.7"))
                .set(TaskOption.HOST, Map.entry("database", "192.0.2.7"))
                .set(TaskOption.HEALTH_CMD, List.of("/bin/sh", "-c", "true"))
                .set(TaskOption.HEALTH_INTERVAL, Duration.ofSeconds(2))
                .set(TaskOption.CAP_ADD, "NET_ADMIN")
                .mount("/made:/made")
                .set(TaskOption.MOUNT, TaskMount.parse("type=tmpfs,target=/tmp,tmpfs-mode=1777"))
                .secret(new TaskSecret("pw", "/run/secrets/db/pw", 70, 0, 0400))
                .set(TaskOption.CONFIG, TaskConfig.named("cf"))
                .cpus(1.5)
                .memory(64 << 20)
                .restart(TaskSpec.Restart.ON_FAILURE)
                .set(TaskOption.RESTART_MAX_ATTEMPTS, 3)
                .set(TaskOption.RESTART_DELAY, Duration.ofSeconds(5))
                .set(TaskOption.NETWORK, NetworkAttachment.of("front", "www"))
                .set(TaskOption.NETWORK, NetworkAttachment.of("back"));
        assertThat(service.tasks().orElseThrow().toMap()).isEqualTo(expected.toMap());
        assertThat(service.replicas())
                .usingRecursiveComparison()
                .isEqualTo(Replicas.of(3)
                        .constraint("node.role==manager")
                        .spread("node.labels.zone")
                        .mostOnNode(2)
                        .reserve(0.25, 1024)
                        .update(UpdatePolicy.DEFAULT
                                .parallelism(0)
                                .delay(Duration.ofSeconds(1))
                                .failureAction(UpdatePolicy.FailureAction.ROLLBACK)
                                .maxFailureRatio(0.5)
                                .startFirst(true))
                        .rollback(UpdatePolicy.DEFAULT));
        assertThat(service.published()).hasToString("[30000:80/tcp, published=53,target=53,protocol=udp,mode=host]");
        assertThat(service.labels()).isEqualTo(Map.of("team", "shop"));
    }

    @Test
    void omittedFieldsReturnToTheirDefaults() throws IOException {
        services.create(json(FULL));
        ServiceDefinition minimal = services.create(spec(
                "minimal",
                "/TaskTemplate/Networks",
                "[{'Target':'back','Aliases':['a']}]",
                "StopGracePeriod",
                "1000000000"));

        services.send("full", Services.with(services.shown("minimal"), "/Name", "'full'"))
                .expect(200);

        ServiceDefinition reset = services.definition("full");
        assertThat(reset.tasks()
                        .orElseThrow()
                        .unset(TaskOption.NETWORK)
                        .restart(TaskSpec.Restart.ANY)
                        .toMap())
                .isEqualTo(minimal.tasks()
                        .orElseThrow()
                        .unset(TaskOption.NETWORK)
                        .restart(TaskSpec.Restart.ANY)
                        .toMap());
        assertThat(reset.tasks().orElseThrow().restart()).isEqualTo(TaskSpec.Restart.ANY);
        assertThat(reset.network()).contains("back");
        assertThat(reset.replicas()).usingRecursiveComparison().isEqualTo(minimal.replicas());
        assertThat(reset.published()).isEmpty();
        assertThat(reset.labels()).isEmpty();
    }

    @Test
    void theClientsWordingIsShownUntilAnotherClientChangesTheSetting() throws IOException {
        ServiceDefinition service = services.create(json(FULL));
        assertThat(service.annotations().toString())
                .as("no copy of a current variable")
                .doesNotContain("A=2");
        JsonNode template = services.shown("full").path("TaskTemplate");
        assertThat(template.at("/Placement/Constraints")).isEqualTo(json("['Node.Role == manager']"));
        assertThat(template.at("/ContainerSpec/Env")).isEqualTo(json("['A=1','B==','A=2']"));
        assertThat(template.at("/Resources/Reservations/NanoCPUs").asLong()).isEqualTo(250_400_000);
        assertThat(services.inspect("full").at("/Endpoint/Ports/0/Name").asText())
                .isEqualTo("web");

        services.swarm.updateService(
                null,
                "full",
                each -> each.tasks(each.tasks().orElseThrow().environment("A", "3"))
                        .replicas(each.replicas().constraint("node.id!=x")));

        template = services.shown("full").path("TaskTemplate");
        assertThat(template.at("/Placement/Constraints")).isEqualTo(json("['node.role==manager','node.id!=x']"));
        assertThat(template.at("/ContainerSpec/Env")).isEqualTo(json("['B==','A=3']"));
        assertThat(template.at("/ContainerSpec/StopSignal").asText()).isEqualTo("3");
    }

    @Test
    void platformsExcludeTheNodesThatCannotRunTheImage() throws IOException {
        String amd = "{'Architecture':'amd64','OS':'linux'},{'Architecture':'unknown','OS':'unknown'}";
        assertThat(services.create(spec("web", PLATFORMS, "[" + amd + "]"))
                        .replicas()
                        .constraints())
                .containsExactly("node.platform.arch!=aarch64");
        assertThat(services.shown("web").at("/TaskTemplate/Placement")).isEqualTo(json("{'Platforms':[" + amd + "]}"));

        assertThat(services.update("web", PLATFORMS, "[{'Architecture':'amd64','OS':'windows'}]")
                        .replicas()
                        .constraints())
                .containsExactly("node.platform.os!=linux");
        assertThat(services.update("web", PLATFORMS, "[" + amd + ",{'Architecture':'arm64'}]")
                        .replicas()
                        .constraints())
                .isEmpty();
        assertThat(services.update("web", PLATFORMS, "[{'OS':'linux'}]")
                        .replicas()
                        .constraints())
                .isEmpty();
    }

    @Test
    void labelsSetDunlinsOwnSettings() throws IOException {
        String labels = """
                {'io.dunlin.strategy':'least-flows','io.dunlin.prefer-local':'true','io.dunlin.ports':'80, 443, 53/udp',
                 'io.dunlin.health':'tcp:80','io.dunlin.health.interval':'1s','io.dunlin.health.retries':'9',
                 'io.dunlin.health.timeout':'50ms',
                 'io.dunlin.publish.proxy':'v2','io.dunlin.publish.8443.proxy':'none','io.dunlin.publish.8443.snat':'true',
                 'io.dunlin.publish.target-80.balancer':'192.0.2.0/24','io.dunlin.publish.53/udp.address':'192.0.2.1'}""";
        String ports = """
                [{'TargetPort':80},{'TargetPort':443,'PublishedPort':8443},
                 {'Protocol':'udp','TargetPort':53,'PublishedPort':53}]""";

        ServiceDefinition service = services.create(spec("web", "/Labels", labels, "/EndpointSpec/Ports", ports));

        assertThat(service.labels()).isEmpty();
        assertThat(service.spec())
                .isEqualTo(ServiceSpec.named("web")
                        .vip(service.spec().vips().getFirst().toString())
                        .strategy(Strategy.LEAST_FLOWS)
                        .preferLocal()
                        .port(80)
                        .port(443)
                        .port(ServicePort.udp(53))
                        .health(HealthCheck.tcp(80)
                                .interval(Duration.ofSeconds(1))
                                .timeout(Duration.ofMillis(50))
                                .retries(9)));
        assertThat(service.published())
                .map(PublishedPort::toString)
                .containsExactly(
                        "published=30000,target=80,protocol=tcp,mode=ingress,proxy=v2,balancer=192.0.2.0/24",
                        "published=8443,target=443,protocol=tcp,mode=ingress,snat=true",
                        "192.0.2.1:53:53/udp");
        assertThat(services.shown("web").path("Labels")).isEqualTo(json(labels));

        ServiceDefinition plain = services.update("web", "/Labels", "{}");
        assertThat(plain.spec())
                .isEqualTo(ServiceSpec.named("web")
                        .vip(service.spec().vips().getFirst().toString()));
        assertThat(plain.published()).hasToString("[30000:80/tcp, 8443:443/tcp, 53:53/udp]");
        assertThat(plain.tasks()).isEqualTo(service.tasks());
    }

    @Test
    void aLabelChoosesTheVirtualIp() throws IOException {
        services.swarm.createNetwork(SwarmNetworkSpec.named("own").subnet("10.77.0.0/24"));
        services.create(spec(
                "web", "/Labels", "{'io.dunlin.vip':'10.77.0.99'}", "/TaskTemplate/Networks", "[{'Target':'own'}]"));

        assertThat(services.update("web", "Init", "true").spec().vips()).hasToString("[10.77.0.99]");
    }

    @Test
    void harmlessFieldsAreEchoedWithAWarning() throws IOException {
        ObjectNode spec = spec(
                "web",
                "Env",
                "['UNSET']",
                "Mounts",
                "[{'Type':'bind','Source':'/a','Target':'/a','Consistency':'cached'}]",
                "/TaskTemplate/Resources/MemorySwappiness",
                "0");

        assertThat(services.post(spec).expect(201).json().path("Warnings"))
                .map(warning -> warning.asText().split(" ", 2)[0])
                .containsExactly(
                        "TaskTemplate.ContainerSpec.Env",
                        "TaskTemplate.ContainerSpec.Mounts.Consistency",
                        "TaskTemplate.Resources.MemorySwappiness");
        assertThat(services.shown("web").toString()).contains("UNSET", "cached", "\"MemorySwappiness\":0");
    }

    @Test
    void aSettingAmongTheLabelsOfTheContainersGivesAWarning() throws IOException {
        ObjectNode spec = spec("web", "Labels", "{'io.dunlin.strategy':'least-flows'}");

        assertThat(services.post(spec).expect(201).json().path("Warnings").toString())
                .contains("deploy.labels");
    }

    @Test
    void aFieldThatDockerDoesNotKnowIsIgnoredWithAWarning() throws IOException {
        ObjectNode spec = spec("web", "/TaskTemplate/Resources", "{'Reservation':{'MemoryBytes':31457280}}");
        assertThat(services.post(spec).expect(201).json().path("Warnings").toString())
                .contains("TaskTemplate.Resources.Reservation");
        assertThat(services.shown("web").toString()).doesNotContain("31457280");

        // Dockerode repeats the query's parameters in the body, which is no mistake of its user.
        services.update("web", "/version", "7", "/registryAuthFrom", "'spec'", "/Labels", "{'a':'b'}");
        assertThat(services.shown("web").at("/Labels/a").asText()).isEqualTo("b");
    }

    @Test
    void whatCannotBeHonoredIsRefusedByName() throws IOException {
        String refusals = """
                /TaskTemplate/PluginSpec | {'Name':'a'} | does not support TaskTemplate.PluginSpec
                /TaskTemplate/NetworkAttachmentSpec | {'ContainerID':'a'} | NetworkAttachmentSpec
                Privileges | {'Seccomp':{'Profile':'e30='}} | Seccomp.Profile
                Mounts | [{'Source':'/a','Target':'/a','BindOptions':{'ReadOnlyForceRecursive':true}}] | ForceRecursive
                Mounts | [{'Type':'tmpfs','Target':'/a','TmpfsOptions':{'Options':[['exec']]}}] | TmpfsOptions.Options
                Image | '' | ContainerSpec.Image
                Image | 7 | ContainerSpec.Image: expected a string
                Isolation | 'hyperv' | ContainerSpec.Isolation
                User | 'a b' | ContainerSpec.User
                StopSignal | 'SIGPWR' | ContainerSpec.StopSignal
                StopGracePeriod | -1 | ContainerSpec.StopGracePeriod
                Env | ['=hunter2'] | ContainerSpec.Env
                Env | ['A={{hunter2}}'] | variable A
                Labels | {'a=b':'hunter2'} | ContainerSpec.Labels
                Hosts | ['host-gateway host.docker.internal'] | ContainerSpec.Hosts
                CapabilityAdd | ['FLY'] | ContainerSpec.CapabilityAdd
                OomScoreAdj | 4294967296 | ContainerSpec.OomScoreAdj
                Healthcheck | {'Test':['curl']} | Healthcheck.Test
                Healthcheck | {'Test':['CMD']} | Healthcheck.Test
                Healthcheck | {'Interval':5} | Healthcheck.Interval
                Privileges | {'CredentialSpec':{'File':'x'}} | CredentialSpec.File
                Privileges | {'SELinuxContext':{'Disable':true}} | SELinuxContext.Disable
                Privileges | {'Seccomp':{'Mode':'unconfined'}} | Seccomp.Mode
                Mounts | [{'Type':'npipe','Target':'/a'}] | Mounts[0].Type
                Mounts | [{'Type':'volume','Target':'/a','VolumeOptions':{'Subpath':'x'}}] | VolumeOptions.Subpath
                Mounts | [{'Source':'/a','Target':'/a','BindOptions':{'NonRecursive':true}}] | BindOptions.NonRecursive
                Mounts | [{'Type':'tmpfs','Target':'/a'},{'Type':'volume','Target':'/a/'}] | two mounts
                Mounts | [{'Type':'tmpfs','Target':'/a','VolumeOptions':{'DriverConfig':{'Options':{'p':'hunter2'}}}}] | Mounts
                Secrets | [{'SecretName':'none'}] | secret not found: none
                Secrets | [{'SecretName':'pw','SecretID':'stale'}] | pw with ID stale
                Secrets | [{'SecretName':'pw'},{'SecretName':'pw'}] | two files
                Configs | [{'ConfigName':'cf','Runtime':{}}] | Runtime
                Configs | [{'ConfigName':'cf','File':{'Name':'a','UID':'root'}}] | File.UID
                /TaskTemplate/Runtime | 'plugin' | TaskTemplate.Runtime
                /TaskTemplate/Networks | [{'Target':'ingress'}] | ingress network
                /TaskTemplate/Networks | [{'Target':'host'}] | TaskTemplate.Networks
                /TaskTemplate/Networks | [{'Target':'back','DriverOpts':{'a':'b'}}] | Networks[0].DriverOpts
                /TaskTemplate/Resources | {'SwapBytes':0} | Resources.SwapBytes
                /TaskTemplate/Resources | {'Limits':{'MemoryBytes':1}} | Limits.MemoryBytes
                /TaskTemplate/Resources | {'Reservations':{'GenericResources':[{}]}} | GenericResources
                /TaskTemplate/Placement | {'Constraints':['node.ip==192.0.2.1']} | node.ip
                /Mode | {'Global':{},'Replicated':{}} | Mode
                /Mode | {'Replicated':{'Replicas':4294967297}} | Mode
                /RollbackConfig | {'FailureAction':'rollback'} | RollbackConfig.FailureAction
                /UpdateConfig | {'MaxFailureRatio':2} | UpdateConfig
                /EndpointSpec | {'Ports':[{'TargetPort':65536}]} | EndpointSpec.Ports
                /EndpointSpec | {'Mode':'dnsrr','Ports':[{'TargetPort':80}]} | dnsrr
                /Labels | {'io.dunlin.stratgy':'x'} | strategy, prefer-local
                /Labels | {'io.dunlin.strategy':'x'} | round-robin, least-flows or client-hash
                /Labels | {'io.dunlin.prefer-local':'yes'} | io.dunlin.prefer-local: "yes": expected true or false
                /Labels | {'io.dunlin.health.retries':'2'} | need a health check
                /Labels | {'io.dunlin.publish.80.proxy':'v2'} | applies to no published port
                """;
        for (String line : refusals.lines().toList()) {
            String[] parts = line.split(" \\| ", -1);
            Reply reply = services.post(spec("web", parts[0], parts[1]));

            assertThat(reply.toString()).as(line).startsWith("400").doesNotContain("hunter2");
            assertThat(reply.message()).as(line).contains(parts[2]);
        }
        assertThat(services.swarm.services()).isEmpty();
    }

    @Tag("slow")
    @Test
    void aDamagedSpecificationIsRefusedOrElseCanBeReadAndSentBack() throws IOException {
        List<String> values = List.of(
                "null",
                "''",
                "' '",
                "'/'",
                "'a,=\\u0022'",
                "'{{'",
                "0",
                "-1",
                "9223372036854775807",
                "1e999",
                "true",
                "[]",
                "[null]",
                "['']",
                "[{}]",
                "{}",
                "{'':''}");
        JsonNode full =
                Services.with(json(FULL), "/Labels", "{'io.dunlin.ports':'80,53/udp','io.dunlin.publish.snat':'1'}");
        var fields = new ArrayList<String>();
        collect(full, "", fields);
        var random = new Random(1);
        for (int i = 0; i < 1200; i++) {
            String field = fields.get(random.nextInt(fields.size()));
            String value = values.get(random.nextInt(values.size()));
            ObjectNode spec = Services.with(full, field, value);

            Reply reply = services.api.post("/services/create", spec.toString().replace("\"Infinity\"", "1e999"));

            assertThat(reply.status()).as("%s = %s: %s", field, value, reply).isIn(201, 400, 404);
            if (reply.status() == 201) {
                String id = reply.json().path("ID").asText();
                ServiceDefinition before = services.definition(id);
                services.send(id, services.shown(id)).expect(200);
                assertThat(services.definition(id))
                        .as("%s = %s", field, value)
                        .usingRecursiveComparison()
                        .isEqualTo(before);
                services.swarm.removeService(null, id);
            }
        }
    }

    private static void collect(JsonNode node, String path, List<String> fields) {
        node.forEachEntry((name, value) -> {
            fields.add(path + "/" + name);
            collect(value, path + "/" + name, fields);
        });
        for (int i = 0; node.isArray() && i < node.size(); i++) {
            collect(node.get(i), path + "/" + i, fields);
        }
    }

    @Test
    void theObsoleteListOfNetworksReadsBackAndFollowsTheTaskTemplate() throws IOException {
        services.create(spec("web", "/Networks", "[{'Target':'back'}]"));
        JsonNode shown = services.shown("web");
        assertThat(shown.at("/Networks/0/Target").asText()).isEqualTo(services.networkId("back"));
        assertThat(shown.at("/TaskTemplate/Networks")).isEqualTo(shown.path("Networks"));

        services.update("web", "/TaskTemplate/Networks", "[{'Target':'front'}]");
        assertThat(services.shown("web").findValuesAsText("Target"))
                .hasSize(2)
                .containsOnly(services.networkId("front"));

        // A client that changes or empties one list of what it has read sends the other one back.
        services.update("web", "/Networks", "[{'Target':'back'}]");
        assertThat(services.definition("web").network()).contains("back");
        services.update("web", "/TaskTemplate/Networks", "[]");
        assertThat(services.shown("web").findValuesAsText("Target")).isEmpty();
    }

    @Test
    void timesBelowAMillisecondReadBackAsWritten() throws IOException {
        String policy = "{'Delay':5,'Monitor':2000000005}";
        services.create(spec("web", "/UpdateConfig", policy, "/RollbackConfig", policy));
        assertThat(services.shown("web").findValuesAsText("Delay")).containsExactly("5", "5");
        assertThat(services.shown("web").findValuesAsText("Monitor")).containsExactly("2000000005", "2000000005");
    }

    @Test
    void aPreferenceThatNamesNoAttributeIsIgnoredAsInDocker() throws IOException {
        String preferences = "[{'Spread':{'SpreadDescriptor':'zone'}},{'Spread':{'SpreadDescriptor':'node.labels.a'}}]";
        ObjectNode spec = spec("web", "/TaskTemplate/Placement/Preferences", preferences);
        assertThat(services.post(spec).expect(201).text()).contains("zone", "node.labels.NAME");
        assertThat(services.definition("web").replicas().spread()).containsExactly("node.labels.a");
        assertThat(services.shown("web").findValuesAsText("SpreadDescriptor")).containsExactly("zone", "node.labels.a");
    }
}
