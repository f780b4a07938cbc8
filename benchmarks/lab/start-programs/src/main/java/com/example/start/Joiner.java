package com.example.start;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.spi.SelectorProvider;

/** Reports that it listens, calls the hosts in its arguments, and runs until its standard input ends. */
public final class Joiner {
    private Joiner() {}

    public static void main(String[] hosts) throws IOException {
        var echo = new Echo(SelectorProvider.provider());
        long began = System.currentTimeMillis();
        echo.serve();
        System.out.println(began);
        System.in.read();
        for (int i = 0; i < hosts.length; i++) {
            echo.call(InetAddress.getByName(hosts[i]), i % 2 == 0);
        }
        System.out.println("called");
        System.in.readAllBytes();
    }
}
