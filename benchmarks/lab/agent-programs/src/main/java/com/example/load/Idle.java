package com.example.load;

import java.io.IOException;

/** Reports that {@code main} has started, and waits until its standard input ends. */
public final class Idle {
    private Idle() {}

    public static void main(String[] arguments) throws IOException {
        System.out.println("ready");
        System.in.readAllBytes();
    }
}
