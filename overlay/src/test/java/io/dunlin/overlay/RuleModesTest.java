package io.dunlin.overlay;

import static io.dunlin.testkit.Await.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.AccessPolicy;
import io.dunlin.node.EndpointSpec;
import io.dunlin.node.LinkOptions;
import io.dunlin.node.NodeOptions;
import java.io.IOException;
import java.net.ConnectException;
import java.net.ServerSocket;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Tests how far the access rules of a program reach. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class RuleModesTest {
    private static final int PORT = 5432;
    private static final AccessPolicy API = AccessPolicy.allowFrom("api");
    private static final AccessPolicy TYPO = AccessPolicy.allowFrom("apo");

    private static Overlay.Builder program(String service, int host) {
        return Overlay.named(service + host)
                .service(service)
                .address("127.0.186." + host)
                .key("k".repeat(32).getBytes(UTF_8))
                .nodeOptions(NodeOptions.DEFAULT.links(LinkOptions.DEFAULT.noProxy()));
    }

    private static Overlay.Builder db(int host, Overlay seed) {
        return program("db", host).join(seed.joinAddress());
    }

    private static Overlay withSharedRules(Overlay member, AccessPolicy rules, Overlay.Builder replica)
            throws IOException {
        member.network().policies().set("db", rules);
        return replica.start();
    }

    private static AccessPolicy rulesAt(Overlay member) {
        return member.network().policies().get("db");
    }

    private static void call(Overlay client, Overlay server) throws IOException {
        try (ServerSocket _ = server.serverSocketFactory().createServerSocket(PORT)) {
            client.socketFactory().createSocket(server.address(), PORT).close();
        }
    }

    @Test
    void aMistakeInOwnRulesStaysInItsReplicaAndIsExplained() throws Exception {
        try (Overlay api = program("api", 1).start();
                Overlay correct = db(2, api).allowFrom("api").start();
                Overlay mistyped = db(3, api).allowFrom("apo").start()) {
            call(api, correct);
            assertThatThrownBy(() -> call(api, mistyped))
                    .isInstanceOf(ConnectException.class)
                    .hasMessageContaining("no access rule of service db");
            assertThat(api.endpoint().explain("db3:" + PORT).toString())
                    .contains("restart db3, which enforces its own rules");
            assertThat(rulesAt(api)).isEqualTo(AccessPolicy.OPEN);
        }
    }

    @Test
    void aCanaryLeavesNoRulesBehind() throws IOException {
        try (Overlay api = program("api", 1).start();
                Overlay batch = program("batch", 4).join(api.joinAddress()).start();
                Overlay stable = db(2, api).allowFrom("api").start()) {
            try (Overlay canary = db(3, api).allowFrom("batch").start()) {
                call(batch, canary);
            }
            call(api, stable);
            assertThatThrownBy(() -> call(batch, stable)).hasMessageContaining("no access rule of service db");
        }
    }

    @Test
    void aReplicaWithoutOwnRulesIsOpenDespiteTheSharedOnes() throws IOException {
        try (Overlay api = program("api", 1).start()) {
            api.network().policies().set("db", TYPO);
            try (Overlay open = db(2, api).ownRules().start()) {
                call(api, open);
                assertThatThrownBy(() -> api.socketFactory().createSocket(open.address(), PORT + 1))
                        .hasMessageNotContaining("access rule");
                assertThat(rulesAt(api)).isEqualTo(TYPO);
            }
        }
    }

    @Test
    void sharedRulesApplyToAllReplicasUntilOneClearsThem() throws IOException {
        try (Overlay api = program("api", 1).start();
                Overlay mistyped = withSharedRules(api, TYPO, db(2, api))) {
            assertThatThrownBy(() -> call(api, mistyped)).hasMessageContaining("no access rule of service db");
            try (Overlay _ = db(3, api).clearRules().start()) {
                await(() -> rulesAt(mistyped).isOpen() && rulesAt(api).isOpen());
            }
            call(api, mistyped);
        }
    }

    @Test
    @Tag("slow")
    void aFailedStartChangesNoRules() throws IOException {
        try (Overlay db = program("db", 1).subnet("10.231.0.0/29").start()) {
            db.network().policies().set("db", API);
            for (int i = 0; i < 3; i++) {
                db.network().attach(EndpointSpec.named("filler" + i).inMemory());
            }
            assertThatThrownBy(db(2, db).clearRules().timeout(Duration.ofSeconds(1))::start)
                    .hasMessageContaining("no free address");
            assertThat(rulesAt(db)).isEqualTo(API);
        }
    }
}
