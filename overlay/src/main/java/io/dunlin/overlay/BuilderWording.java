package io.dunlin.overlay;

import io.dunlin.overlay.settings.Wording;

/** Names the methods of {@link Overlay.Builder} in messages. */
final class BuilderWording implements Wording {
    @Override
    public String option(String name) {
        return switch (name) {
            case "key-file" -> "keyFile";
            case "token-file" -> "tokenFile";
            case "allow-from" -> "allowFrom";
            case "plaintext" -> "allowPlaintext()";
            case "wait" -> "timeout";
            default -> name;
        };
    }

    @Override
    public String option(String name, String value) {
        return option(name) + "(" + value + ")";
    }
}
