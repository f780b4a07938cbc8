package com.example.shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Answers each request with the name of its pod. */
@SpringBootApplication(proxyBeanMethods = false)
@RestController
public class Web {
    public static void main(String[] arguments) {
        SpringApplication.run(Web.class, arguments);
    }

    @GetMapping("/")
    String order() {
        return "confidential order from " + System.getenv("HOSTNAME");
    }
}
