package io.dunlin.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.ipsec.internal.SecurityAssociations;
import io.dunlin.node.RefusedException.Reason;
import java.io.IOException;
import java.util.List;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Checks that a caller can tell the reasons for a refusal apart without reading its message. */
@Timeout(60)
class RefusalsTest {
    private static final NetworkSpec SHOP = NetworkSpec.named("shop").vni(4096).subnet("10.0.0.0/29");

    private OverlayNode node;
    private OverlayNetwork shop;
    private Endpoint db;

    @BeforeEach
    void start() throws IOException {
        node = OverlayNode.start(new LoopbackNodes().config("refusing", "127.0.0.1"));
        shop = node.network(SHOP);
        db = shop.attach(endpoint("db").address("10.0.0.2"));
        var _ = shop.service(ServiceSpec.named("web").vip("10.0.0.3"));
    }

    @AfterEach
    void stop() throws IOException {
        node.close();
    }

    private static EndpointSpec endpoint(String name) {
        return EndpointSpec.named(name).sockets();
    }

    private static void assertRefused(Reason reason, ThrowingCallable... calls) {
        for (int i = 0; i < calls.length; i++) {
            assertThatThrownBy(calls[i], "call %d", i)
                    .as("call %d", i)
                    .isInstanceOfSatisfying(RefusedException.class, e -> {
                        assertThat(e.reason()).as(e.getMessage()).isEqualTo(reason);
                        assertThat(e.isTemporary()).isEqualTo(reason == Reason.EXHAUSTED);
                    });
        }
    }

    @Test
    void aNameIsInUse() {
        assertRefused(
                Reason.NAME_IN_USE,
                () -> node.network(NetworkSpec.named("shop")),
                () -> shop.attach(endpoint("db")),
                () -> shop.remote(RemoteSpec.named("db").address("10.0.0.5").vtep("127.0.0.2")),
                () -> shop.service(ServiceSpec.named("WEB")));
    }

    @Test
    void anAddressIsInUse() {
        assertRefused(
                Reason.ADDRESS_IN_USE,
                () -> node.network(NetworkSpec.named("other").vni(4096)),
                () -> shop.attach(endpoint("other").address("10.0.0.2")),
                () -> shop.attach(endpoint("other").address("10.0.0.3")),
                () -> shop.service(ServiceSpec.named("other").vip("10.0.0.2")),
                () -> shop.service(ServiceSpec.named("other").vip("10.0.0.3")));
    }

    @Test
    void aClosedNodeRefusesChanges() throws IOException {
        node.close();

        assertRefused(
                Reason.CLOSED,
                () -> node.network(NetworkSpec.named("other")),
                () -> node.associate(SecurityAssociations.NONE),
                node::revealAssociations,
                node::rotateKeys,
                () -> node.trace(1, _ -> {}),
                () -> node.reclaimAddresses("other"),
                () -> shop.attach(endpoint("other")),
                () -> shop.service(ServiceSpec.named("other")),
                () -> shop.services().watch((_, _) -> {}),
                () -> shop.services().assign("db", List.of("web")),
                () -> shop.policies().set("web", AccessPolicy.allowFrom("api")),
                () -> db.explain("web:80"));
    }
}
