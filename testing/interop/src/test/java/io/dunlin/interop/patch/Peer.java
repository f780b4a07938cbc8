package io.dunlin.interop.patch;

import java.io.IOException;
import java.net.InetAddress;

/** Prints its address, and stays on the overlay until its standard input is closed. */
public final class Peer {
    private Peer() {}

    public static void main(String[] arguments) throws IOException {
        System.out.println("peer at " + InetAddress.getLocalHost().getHostAddress());
        System.in.readAllBytes();
    }
}
