package io.dunlin.engine.nodes;

import static org.assertj.core.api.Assertions.assertThat;

import io.dunlin.engine.fixture.ApiFixture;
import java.io.IOException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what is refused. The daemon's tests cover the operations, which need a real swarm. */
class SwarmRoutesTest {
    private ApiFixture api;

    @BeforeEach
    void start() throws IOException {
        api = ApiFixture.start();
    }

    @AfterEach
    void stop() throws IOException {
        api.close();
    }

    @Test
    void whatCannotBeHonoredIsRefusedByName() throws IOException {
        assertRefused("/swarm/init", "{'AutoLockManagers':true}", "autolock");
        assertRefused(
                "/swarm/init", "{'Spec':{'CAConfig':{'ExternalCAs':[{'URL':'x'}]}}}", "Spec.CAConfig.ExternalCAs");
        assertRefused("/swarm/init", "{'Spec':{'CAConfig':{'NodeCertExpiry':60000000000}}}", "NodeCertExpiry");
        assertRefused("/swarm/init", "{'AdvertiseAddr':'[::1]:2378'}", "differs from the listen port 2377");
        assertRefused(
                "/swarm/init", "{'ForceNewCluster':true,'AdvertiseAddr':'127.0.0.9'}", "keeps the node's addresses");
        assertRefused("/swarm/init", "{'ForceNewCluster':true,'DefaultAddrPool':['10.1.0.0/16']}", "address pools");
        assertRefused("/swarm/join", "{'Availability':'drain'}", "joins as active");
        String update = "/swarm/update?version=1";
        assertRefused(update, "{'EncryptionConfig':{'AutoLockManagers':true}}", "autolock");
        assertRefused(update, "{'Orchestration':{'TaskHistoryRetentionLimit':0}}", "expected 5");
        assertRefused(update, "{'Dispatcher':{'HeartbeatPeriod':1}}", "HeartbeatPeriod");
        assertRefused(update, "{'Labels':{'a':'b'}}", "Labels");
        assertRefused(update, "{'TaskDefaults':{'LogDriver':{'Name':'none'}}}", "LogDriver");
        assertRefused(update, "{'CAConfig':{'SigningCAKey':'x'}}", "SigningCAKey");
        assertRefused(update + "&rotateManagerUnlockKey=true", "{}", "no unlock key");
        assertThat(assertRefused(update, "{'CAConfig':{'SigningCAKey':'hush'}}", "SigningCAKey"))
                .doesNotContain("hush");
        api.post("/swarm/unlock", "{}").expect(409);
    }

    private String assertRefused(String path, String body, String reason) throws IOException {
        String message = api.post(path, body.replace('\'', '"')).expect(400).message();
        assertThat(message).contains(reason);
        return message;
    }

    @Test
    void aClientCannotChangeTheMembershipOfAnEmbeddedNode() throws IOException {
        assertThat(api.post("/swarm/init", "{}").expect(503).message()).contains("already part of a swarm");
        assertThat(api.post("/swarm/join", "{}").expect(503).message()).contains("already part of a swarm");
        assertRefused("/swarm/leave?force=1", "", "embedded in an application");
        assertRefused("/swarm/init", "{'ForceNewCluster':true}", "embedded in an application");
    }
}
