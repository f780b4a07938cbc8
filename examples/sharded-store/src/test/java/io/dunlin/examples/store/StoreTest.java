package io.dunlin.examples.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.grpc.OverlayGrpc;
import io.dunlin.node.MemoryCluster;
import io.dunlin.overlay.Overlay;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class StoreTest {
    @Test
    void callsFollowTheShardsToTheirOwners() throws Exception {
        try (var cluster = MemoryCluster.start();
                var app =
                        Overlay.named("app-0").service("app").inMemory(cluster).start();
                var guest = Overlay.named("guest").inMemory(cluster).start();
                var appGrpc = OverlayGrpc.of(app);
                var guestGrpc = OverlayGrpc.of(guest)) {
            var first = new Replica(Overlay.named("store-0").inMemory(cluster));
            var second = new Replica(Overlay.named("store-1").inMemory(cluster));
            first.own(Store.shardOf("apple"));
            second.own(Store.shardOf("pear"));
            var appChannel = appGrpc.channel(Store.SERVICE, Store.PORT).build();
            var guestChannel = guestGrpc.channel(Store.SERVICE, Store.PORT).build();
            var store = new Store(appChannel);

            store.put("apple", "red");
            store.put("pear", "green");
            assertThat(new Store(guestChannel).get("pear")).isEqualTo("green");
            assertThatThrownBy(() -> new Store(guestChannel).put("pear", "blue"))
                    .hasMessage("PERMISSION_DENIED");

            second.stop();
            var waiting = CompletableFuture.runAsync(() -> store.put("pear", "yellow"));
            first.own(Store.shardOf("pear"));
            waiting.join();
            assertThat(store.get("pear")).isEqualTo("yellow");
            assertThat(store.get("apple")).isEqualTo("red");

            appChannel.shutdown();
            guestChannel.shutdown();
            first.stop();
        }
    }
}
