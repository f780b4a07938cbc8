package com.example.recipes;

import io.dunlin.overlay.Overlay;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.Executor;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.Scheduler;

/** Creates Jetty connectors that listen on an overlay. */
final class Connectors {
    private Connectors() {}

    static ServerConnector connector(Server server, Overlay overlay, int port) {
        return new ServerConnector(server) {
            @Override
            protected ServerSocketChannel openAcceptChannel() throws IOException {
                return overlay.selectorProvider().openServerSocketChannel().bind(new InetSocketAddress(port));
            }

            @Override
            protected SelectorManager newSelectorManager(Executor executor, Scheduler scheduler, int selectors) {
                return new ServerConnectorManager(executor, scheduler, selectors) {
                    @Override
                    protected Selector newSelector() throws IOException {
                        return overlay.selectorProvider().openSelector();
                    }
                };
            }
        };
    }
}
