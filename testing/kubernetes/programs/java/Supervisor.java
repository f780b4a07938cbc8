package com.example.programs;

import java.io.IOException;

/** Runs a command and waits for it, as a launcher that is written in Java does. It opens no socket. */
public final class Supervisor {
    private Supervisor() {}

    public static void main(String[] command) throws IOException, InterruptedException {
        System.exit(new ProcessBuilder(command).inheritIO().start().waitFor());
    }
}
