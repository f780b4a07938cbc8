package io.dunlin.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.dunlin.node.EndpointSpec;
import io.dunlin.node.ServiceSpec;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelOption;
import io.netty.channel.ConnectTimeoutException;
import io.netty.resolver.NoopAddressResolverGroup;
import java.io.IOException;
import java.net.BindException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.ClosedChannelException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;

/** Checks that channels connect by name, and report failures as Netty's own channels do. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "uses several loopback addresses")
class ConnectTest {
    private static final int CONNECTIONS = 3000;
    private static final int CONCURRENCY = 100;

    private TwoEndpoints overlay;

    @BeforeEach
    void start() throws IOException {
        overlay = TwoEndpoints.ofOneNode();
    }

    @AfterEach
    void stop() throws IOException {
        overlay.close();
    }

    @Test
    void bothEndsKnowBothAddresses() throws Exception {
        var served = new Inbox();
        Channel server = overlay.server(() -> List.of(served)).bind(0).sync().channel();
        int port = ((InetSocketAddress) server.localAddress()).getPort();
        Channel client = overlay.client(new Inbox()).connect("web", port).sync().channel();
        Channel accepted = served.channel.get();
        assertThat(client.remoteAddress()).isEqualTo(new InetSocketAddress("10.0.0.3", port));
        assertThat(client.remoteAddress()).hasToString("web/10.0.0.3:" + port);
        assertThat(accepted.localAddress()).isEqualTo(client.remoteAddress());
        assertThat(accepted.remoteAddress()).isEqualTo(client.localAddress());
        assertThat(accepted.parent()).isSameAs(server);
    }

    @Test
    void handlesThousandsOfShortConnections() throws Exception {
        overlay.server(() -> List.of(new Inbox())).bind(80).sync();
        for (int done = 0; done < CONNECTIONS; done += CONCURRENCY) {
            var begun = new ArrayList<ChannelFuture>();
            for (int i = 0; i < CONCURRENCY; i++) {
                begun.add(overlay.client(new Inbox()).connect("web", 80));
            }
            for (ChannelFuture each : begun) {
                each.sync().channel().close().sync();
            }
        }
    }

    private ChannelFuture connect(String name, int port) {
        return overlay.client(new Inbox()).connect(name, port).awaitUninterruptibly();
    }

    @Test
    void aRefusalNamesItsCauseIfTheNodeKnowsIt() throws IOException {
        overlay.nodes().getFirst().networks().getFirst().service(ServiceSpec.named("idle"));

        assertThat(connect("idle", 80).cause())
                .isInstanceOf(ConnectException.class)
                .hasMessageStartingWith("Connection refused: service idle has no backends: idle/");
    }

    @Test
    void connectingToAClosedPortIsRefused() {
        ChannelFuture attempt = connect("web", 81);
        assertThat(attempt.cause())
                .isInstanceOf(ConnectException.class)
                .hasMessageStartingWith("Connection refused: web")
                .hasMessageEndingWith(":81");
        assertThat(attempt.channel().closeFuture().awaitUninterruptibly().isSuccess())
                .isTrue();
    }

    @Test
    void connectingToAnUnknownNameFails() {
        assertThat(connect("nobody.invalid", 80).cause())
                .isInstanceOf(UnknownHostException.class)
                .hasMessageStartingWith("nobody.invalid");
    }

    @Test
    void aNoopResolverLeavesResolutionToTheChannel() throws Exception {
        overlay.server(() -> List.of(new Inbox())).bind(80).sync();
        overlay.client(new Inbox())
                .resolver(NoopAddressResolverGroup.INSTANCE)
                .connect("web", 80)
                .sync();
    }

    @Test
    void anAddressOfAnotherIpVersionHasNoRoute() {
        assertThat(connect("fd00::3", 80).cause()).isInstanceOf(NoRouteToHostException.class);
    }

    @Test
    void anUnansweredAttemptTimesOut() throws IOException {
        overlay.nodes()
                .getFirst()
                .networks()
                .getFirst()
                .attach(EndpointSpec.named("silent").address("10.0.0.9").inMemory());
        ChannelFuture attempt = overlay.client(new Inbox())
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, 50)
                .connect("silent", 80)
                .awaitUninterruptibly();
        assertThat(attempt.cause())
                .isInstanceOf(ConnectTimeoutException.class)
                .hasMessageStartingWith("connection timed out after 50 ms: silent");
    }

    @Test
    void anAttemptCanBeCancelled() throws IOException {
        overlay.nodes()
                .getFirst()
                .networks()
                .getFirst()
                .attach(EndpointSpec.named("silent").address("10.0.0.9").inMemory());
        ChannelFuture attempt = overlay.client(new Inbox()).connect("silent", 80);
        assertThat(attempt.cancel(false)).isTrue();
        assertThat(attempt.channel().closeFuture().awaitUninterruptibly().isSuccess())
                .isTrue();
    }

    @Test
    void aPortIsBoundOnce() throws Exception {
        var server = overlay.server(() -> List.of(new Inbox()));
        Channel first = server.bind("10.0.0.3", 80).sync().channel();
        assertThatThrownBy(() -> server.bind("10.0.0.3", 80).sync())
                .isInstanceOf(BindException.class)
                .hasMessage("Address already in use");
        first.close().sync();
        server.bind(80).sync();
    }

    @Test
    void closingTheEndpointClosesItsChannels() throws Exception {
        var served = new Inbox();
        Channel server = overlay.server(() -> List.of(served)).bind(80).sync().channel();
        Channel client = overlay.client(new Inbox()).connect("web", 80).sync().channel();
        Channel accepted = served.channel.get();
        overlay.web().close();
        server.closeFuture().sync();
        accepted.closeFuture().sync();
        overlay.app().close();
        client.closeFuture().sync();
        assertThat(connect("web", 80).cause()).isInstanceOf(ClosedChannelException.class);
        assertThatThrownBy(() ->
                        overlay.server(() -> List.of(new Inbox())).bind(81).sync())
                .isInstanceOf(ClosedChannelException.class);
    }
}
