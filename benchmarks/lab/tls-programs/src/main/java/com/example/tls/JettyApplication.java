package com.example.tls;

import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import org.eclipse.jetty.client.HttpClient;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Jetty's server and client, with HTTP/1.1 on persistent connections. */
final class JettyApplication implements Application {
    private static final int CONCURRENCY = 32;
    private static final byte[] PAGE = new byte[1000];

    private final URI uri;
    private HttpClient client;

    JettyApplication(String host, int port) {
        uri = URI.create((Security.IS_TLS ? "https://" : "http://") + host + ":" + port + "/");
    }

    @Override
    public void serve() throws Exception {
        var server = new Server();
        var connector = Security.IS_TLS
                ? new ServerConnector(server, configure(new SslContextFactory.Server()))
                : new ServerConnector(server);
        connector.setPort(uri.getPort());
        server.addConnector(connector);
        server.setHandler(new Handler.Abstract.NonBlocking() {
            @Override
            public boolean handle(Request request, Response response, Callback callback) {
                response.write(true, ByteBuffer.wrap(PAGE), callback);
                return true;
            }
        });
        server.start();
    }

    @Override
    public void connect() throws Exception {
        client = new HttpClient();
        if (Security.IS_TLS) {
            client.setSslContextFactory(configure(new SslContextFactory.Client()));
        }
        client.start();
    }

    private static <T extends SslContextFactory> T configure(T factory) throws Exception {
        factory.setKeyStore(Security.store());
        factory.setKeyStorePassword(Security.PASSWORD);
        factory.setTrustStore(Security.store());
        factory.setIncludeCipherSuites(Security.CIPHER_SUITE);
        return factory;
    }

    @Override
    public double measure(String load, double seconds) throws Exception {
        return ClosedLoop.measure(
                CONCURRENCY,
                seconds,
                loop -> client.newRequest(uri).send(result -> {
                    if (result.isFailed()) {
                        loop.failed(result.getFailure());
                    } else if (result.getResponse().getStatus() != 200) {
                        loop.failed(new IOException("The server answered " + result.getResponse()));
                    } else {
                        loop.succeeded();
                    }
                }));
    }
}
