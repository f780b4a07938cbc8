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
            case "wait" -> "timeout";
            default -> name;
        };
    }

    @Override
    public String option(String name, String value) {
        return option(name) + "(" + value + ")";
    }

    @Override
    public String missingKey() {
        return "an overlay is private, so it needs the cluster's key or a swarm's token: add keyFile(FILE) or"
                + " tokenFile(FILE). To create a key, run \"overlay-node keys create cluster.key\". To go without"
                + " encryption, add allowPlaintext()";
    }

    @Override
    public String plaintextRemedy() {
        return ". To use a network that is not encrypted, add allowPlaintext()";
    }
}
