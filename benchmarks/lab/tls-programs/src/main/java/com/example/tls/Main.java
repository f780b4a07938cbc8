package com.example.tls;

import java.nio.file.Path;

/**
 * Runs a server or a client: {@code serve|load kafka|grpc|jetty|echo HOST PORT DIRECTORY}. Both print a line when they are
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
            case "echo" -> new EchoApplication(host, port);
            default -> throw new IllegalArgumentException("Unknown application: " + arguments[1]);
        };
        try {
            if (arguments[0].equals("serve")) {
                application.serve();
            } else {
                application.connect();
            }
            IO.println("ready");
            for (String line = IO.readln(); line != null; line = IO.readln()) {
                String[] words = line.split(" ");
                IO.println(application.measure(words[0], Double.parseDouble(words[1])));
            }
        } catch (Exception e) {
            e.printStackTrace();
            System.exit(1); // The application's threads would keep the JVM running.
        }
    }
}
