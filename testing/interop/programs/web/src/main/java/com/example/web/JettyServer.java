package com.example.web;

import java.io.IOException;
import javax.net.ssl.SSLContext;
import org.eclipse.jetty.alpn.server.ALPNServerConnectionFactory;
import org.eclipse.jetty.http2.server.HTTP2ServerConnectionFactory;
import org.eclipse.jetty.io.Content;
import org.eclipse.jetty.server.Handler;
import org.eclipse.jetty.server.HttpConfiguration;
import org.eclipse.jetty.server.Request;
import org.eclipse.jetty.server.Response;
import org.eclipse.jetty.server.SecureRequestCustomizer;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.Callback;
import org.eclipse.jetty.util.ssl.SslContextFactory;

/** Jetty with TLS and HTTP/2. Its certificate comes from the system property {@code javax.net.ssl.keyStore}. */
final class JettyServer extends Handler.Abstract {
    private JettyServer() {}

    static void listen() throws Exception {
        var tls = new SslContextFactory.Server();
        tls.setSslContext(SSLContext.getDefault());
        var http = new HttpConfiguration();
        http.addCustomizer(new SecureRequestCustomizer());
        var server = new Server();
        var connector = new ServerConnector(
                server, tls, new ALPNServerConnectionFactory("h2"), new HTTP2ServerConnectionFactory(http));
        connector.setPort(Servers.JETTY_PORT);
        server.addConnector(connector);
        server.setHandler(new JettyServer());
        server.start();
    }

    @Override
    public boolean handle(Request request, Response response, Callback done) throws IOException {
        response.getHeaders().add("Peer", Request.getRemoteAddr(request));
        response.write(true, Content.Source.asByteBuffer(request), done);
        return true;
    }
}
