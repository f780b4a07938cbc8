package com.example.programs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;

/** Calls the given URLs in turn, ten times a second, and prints each result. After {@code --once}, it makes one call. */
public final class Client {
    private static final int INTERVAL_MILLIS = 100;
    private static final int TIMEOUT_MILLIS = 5_000;

    private Client() {}

    public static void main(String[] urls) throws InterruptedException {
        if (urls[0].equals("--once")) {
            System.out.println(call(URI.create(urls[1])));
            return;
        }
        Executor calls = Executors.newCachedThreadPool();
        for (int i = 0; ; i = (i + 1) % urls.length) {
            URI url = URI.create(urls[i]);
            calls.execute(() -> System.out.println(call(url)));
            Thread.sleep(INTERVAL_MILLIS);
        }
    }

    /** Follows a response that is a URL. Uses a plain socket, because the JDK's HTTP clients would hide a failure by retrying. */
    private static String call(URI url) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(url.getHost(), url.getPort()), TIMEOUT_MILLIS);
            socket.setSoTimeout(TIMEOUT_MILLIS);
            String request = "GET " + url.getPath() + "?" + System.getenv("PAYLOAD") + " HTTP/1.0\r\n\r\n";
            socket.getOutputStream().write(request.getBytes(UTF_8));
            String reply = new String(socket.getInputStream().readAllBytes(), UTF_8).strip();
            String lastLine = reply.substring(reply.lastIndexOf('\n') + 1);
            if (lastLine.startsWith("http://")) {
                return call(URI.create(lastLine));
            }
            return (reply.startsWith("HTTP/1.1 200") ? "ok " : "failed ") + url + " " + lastLine;
        } catch (IOException e) {
            return "failed " + url + " " + e;
        }
    }
}
