package io.dunlin.interop.guest;

import io.dunlin.cli.Main;

/** Runs {@code overlay-node} in a JVM with an application's settings, as an embedded manager would run. */
public final class CustomizedNode {
    private CustomizedNode() {}

    public static void main(String[] arguments) throws Exception {
        System.out.println(Application.customize());
        Main.main(arguments);
    }
}
