package io.dunlin.engine.services;

import static io.dunlin.engine.services.Services.json;
import static io.dunlin.engine.services.Services.spec;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.ServiceSpec;
import io.dunlin.swarm.ServiceDefinition;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests the labels with which Docker's clients set the access rules of a service. */
class AccessLabelsTest {
    private final Services services = new Services();

    AccessLabelsTest() throws IOException {}

    @AfterEach
    void close() throws IOException {
        services.close();
    }

    @Test
    void labelsSetChangeAndRemoveTheRulesWithoutChangingTheTasks() throws IOException {
        String labels =
                "{'io.dunlin.allow-from':'api:5432, label=team=ops\\noutside\\n','io.dunlin.allow-mode':'audit'}";

        ServiceDefinition created = services.create(spec("db", "/Labels", labels));

        assertThat(created.policy())
                .isEqualTo(AccessPolicy.allowFrom("api:5432", "label=team=ops", "outside")
                        .audit());
        assertThat(created.labels()).isEmpty();
        assertThat(services.shown("db").path("Labels")).isEqualTo(json(labels));

        ServiceDefinition changed = services.update("db", "/Labels", "{'io.dunlin.allow-from':'web'}");
        assertThat(changed.policy()).isEqualTo(AccessPolicy.allowFrom("web"));
        assertThat(changed.tasks()).isEqualTo(created.tasks());
        assertThat(services.update("db", "Init", "true").policy()).isEqualTo(changed.policy());
        assertThat(services.update("db", "/Labels", "{'io.dunlin.allow-from':'*'}")
                        .policy()
                        .isOpen())
                .isTrue();

        services.api
                .post(services.updateTarget("db") + "&rollback=previous", services.shown("db"))
                .expect(200);
        assertThat(services.definition("db").policy()).isEqualTo(changed.policy());
    }

    @Test
    void neitherRemovingTheLabelNorARollbackOpensAService() throws IOException {
        ServiceDefinition open = services.create(spec("db", "/Labels", "{}"));
        services.update("db", "/Labels", "{'io.dunlin.allow-from':'nobody'}");

        assertThat(services.api
                        .post(services.updateTarget("db"), spec("db", "/Labels", "{}"))
                        .expect(400)
                        .json()
                        .toString())
                .contains("to admit everyone");
        assertThat(services.api
                        .post(services.updateTarget("db") + "&rollback=previous", services.shown("db"))
                        .expect(400)
                        .json()
                        .toString())
                .contains("--allow-all");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> services.swarm.updateService(null, "db", old -> ServiceDefinition.of(old.spec())))
                .withMessageContaining("AccessPolicy.OPEN");
        assertThat(services.definition("db").policy()).isEqualTo(AccessPolicy.CLOSED);

        services.swarm.updateService(null, "db", old -> old.policy(AccessPolicy.OPEN));
        services.update("db", "/Labels", "{'io.dunlin.allow-from':'api','team':'shop'}");
        services.api
                .post(services.updateTarget("db") + "&rollback=previous", services.shown("db"))
                .expect(200);
        assertThat(services.definition("db").labels()).isEqualTo(open.labels());
        assertThat(services.definition("db").policy()).isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void inAStackABareNameIsAServiceOfThatStack() throws IOException {
        String labels = """
                {'com.docker.stack.namespace':'Shop',
                 'io.dunlin.allow-from':'api:5432,shop_web,service=proxy,outside:80,10.0.0.0/8,endpoint=probe'}""";

        ServiceDefinition created = services.create(spec("Shop_db", "/Labels", labels));

        assertThat(created.policy())
                .isEqualTo(AccessPolicy.allowFrom(
                        "shop_api:5432", "shop_web", "proxy", "outside:80", "10.0.0.0/8", "endpoint=probe"));
        assertThat(services.shown("Shop_db").path("Labels")).isEqualTo(json(labels));
    }

    @Test
    void rulesThatWereSetInAnotherWaySurviveAnUpdateByDocker() throws IOException {
        services.create(
                spec("shop_db", "/Labels", "{'com.docker.stack.namespace':'shop','io.dunlin.allow-from':'api'}"));
        AccessPolicy policy = AccessPolicy.allowFrom("api", "shop_api", "service=outside");
        services.swarm.updateService(null, "shop_db", service -> service.policy(policy));

        assertThat(services.shown("shop_db").at("/Labels/io.dunlin.allow-from").asText())
                .isEqualTo("service=api,shop_api,service=outside");
        assertThat(services.update("shop_db", "Init", "true").policy()).isEqualTo(policy);
    }

    @Test
    void aServiceWithoutTasksTakesRulesToo() throws IOException {
        services.swarm.createService(
                ServiceDefinition.of(ServiceSpec.named("db")).network("back"));

        assertThat(services.update("db", "/Labels", "{'io.dunlin.allow-from':'api'}")
                        .policy())
                .isEqualTo(AccessPolicy.allowFrom("api"));
    }

    @Test
    void labelsThatWouldLeaveTheServiceOpenByMistakeAreRefused() throws IOException {
        assertRefused("/Labels", "{'io.dunlin.allow-from':' '}", "it has no rules");
        assertRefused("/Labels", "{'io.dunlin.allow-from':'api:http'}", "invalid label io.dunlin.allow-from");
        assertRefused("/Labels", "{'io.dunlin.allow-from':'api','io.dunlin.allow-mode':'log'}", "enforce or audit");
        assertRefused("/Labels", "{'dunlin.allow-from':'api'}", "the label io.dunlin.allow-from");
        assertRefused("/Labels", "{'IO.dunlin.allow-from':'api'}", "the label io.dunlin.allow-from");
        assertRefused("/Labels", "{'dunlin.allowFrom':'api'}", "the label io.dunlin.allow-from");
        assertRefused("Labels", "{'io.dunlin.allow-from':'api'}", "deploy.labels");
        assertThat(services.swarm.services()).isEmpty();
    }

    private void assertRefused(String field, String labels, String message) throws IOException {
        assertThat(services.post(spec("db", field, labels))
                        .expect(400)
                        .json()
                        .path("message")
                        .asText())
                .contains(message);
    }
}
