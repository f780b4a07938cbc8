package com.example.web;

import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import org.apache.catalina.connector.Connector;
import org.apache.coyote.http11.Http11Nio2Protocol;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.tomcat.servlet.TomcatServletWebServerFactory;
import org.springframework.boot.web.server.WebServerFactoryCustomizer;
import org.springframework.context.annotation.Bean;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** Spring Boot with Tomcat's default connector, and with a second one that uses asynchronous channels. */
@EnableAutoConfiguration
@RestController
public class SpringServer {
    static void start() {
        SpringApplication.run(
                SpringServer.class, "--server.port=" + Servers.TOMCAT_PORT, "--spring.main.banner-mode=off");
    }

    @Bean
    static WebServerFactoryCustomizer<TomcatServletWebServerFactory> nio2Connector() {
        var connector = new Connector(Http11Nio2Protocol.class.getName());
        connector.setPort(Servers.TOMCAT_NIO2_PORT);
        return factory -> factory.addAdditionalConnectors(connector);
    }

    @PostMapping("/")
    ResponseEntity<byte[]> echo(HttpServletRequest request) throws IOException {
        return ResponseEntity.ok()
                .header("Peer", request.getRemoteAddr())
                .body(request.getInputStream().readAllBytes());
    }
}
