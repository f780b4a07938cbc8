package com.example.recipes;

import static com.example.recipes.Connectors.connector;

import io.dunlin.node.Caller;
import io.dunlin.overlay.Overlay;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.nio.file.Path;
import org.eclipse.jetty.ee11.servlet.ServletContextRequest;
import org.eclipse.jetty.server.Connector;
import org.springframework.beans.factory.annotation.Value;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.jetty.JettyServerCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A Spring Boot application that serves on the overlay, together with the {@link Servers} of the other recipes. */
@SpringBootApplication
public class Shop {
    public static void main(String[] arguments) throws Exception {
        var context = SpringApplication.run(Shop.class, arguments);
        Servers.start(context.getBean(Overlay.class));
        System.out.println("all servers listen");
    }

    @Bean
    Overlay overlay(@Value("${shop.key}") String key, @Value("${shop.join}") String member) throws IOException {
        return Overlay.named("shop")
                .network("backend")
                .keyFile(Path.of(key))
                .join(member)
                .start();
    }

    @Bean
    JettyServerCustomizer listenOnTheOverlay(Overlay overlay) {
        return server -> server.setConnectors(new Connector[] {connector(server, overlay, 8080)});
    }

    @RestController
    record Greetings(Overlay overlay) {
        @GetMapping("/")
        String greet(HttpServletRequest request) {
            var remote = ServletContextRequest.getServletContextRequest(request)
                    .getConnectionMetaData()
                    .getConnection()
                    .getEndPoint()
                    .getRemoteSocketAddress();
            return "Hello, " + overlay.caller(remote).map(Caller::endpoint).orElse("outside");
        }
    }
}
