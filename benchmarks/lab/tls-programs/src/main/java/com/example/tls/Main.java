package com.example.tls;

import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;

/**
 * Runs a server or a client: {@code serve|load kafka|grpc|jetty|echo|stream HOST PORT DIRECTORY}. Both print a line when they are
 * ready. A client then reads lines {@code LOAD SECONDS}, and prints the rate that it measured for each.
 */
public final class Main {
    private Main() {}

    public static void main(String[] arguments) throws Exception {
        String host = arguments[2];
        int port = Integer.parseInt(arguments[3]);
        Application application = switch (arguments[1]) {
            case "kafka" -> new KafkaApplication(host, port, Path.of(arguments[4]));
            case "grpc" -> new GrpcApplication(host, port);
            case "jetty" -> new JettyApplication(host, port);
            case "echo" -> new SocketApplication(host, port, false);
            case "stream" -> new SocketApplication(host, port, true);
            default -> throw new IllegalArgumentException("Unknown application: " + arguments[1]);
        };
        try {
            if (arguments[0].equals("serve")) {
                application.serve();
            } else {
                application.connect();
            }
            System.out.println("ready");
            var input = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
            for (String line = input.readLine(); line != null; line = input.readLine()) {
                String[] words = line.split(" ");
                System.out.println(application.measure(words[0], Double.parseDouble(words[1])));
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1); // The application's threads would keep the JVM running.
        }
    }
}
