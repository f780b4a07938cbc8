package com.example.start;

import java.io.IOException;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** A Spring Boot service that runs until its standard input ends. */
@EnableAutoConfiguration
@RestController
public class Web {
    public static void main(String[] arguments) throws IOException {
        SpringApplication.run(Web.class, "--spring.main.banner-mode=off", "--logging.level.root=off");
        System.out.println("ready");
        System.in.readAllBytes();
        System.exit(0);
    }

    @GetMapping("/")
    String page() {
        return "ok";
    }
}
