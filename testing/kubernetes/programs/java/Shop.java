package com.example.programs;

import org.springframework.boot.ApplicationArguments;
import org.springframework.boot.ApplicationRunner;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.http.ResponseEntity;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Spring Boot with Actuator. It loads data for the given number of seconds, during which it listens, but is not ready. */
@EnableAutoConfiguration
@RestController
public class Shop implements ApplicationRunner {
    private volatile boolean isLoaded;

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }

    @Override
    public void run(ApplicationArguments arguments) throws InterruptedException {
        Thread.sleep(1000 * Long.parseLong(arguments.getNonOptionArgs().get(0)));
        isLoaded = true;
    }

    @GetMapping("/")
    ResponseEntity<String> order() {
        return isLoaded
                ? ResponseEntity.ok(System.getenv("HOSTNAME"))
                : ResponseEntity.status(503).body("not ready");
    }
}
