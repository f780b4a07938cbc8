package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.SecretsReply;
import io.dunlin.daemon.api.request.SecretRequests.CreateSecret;
import io.dunlin.daemon.api.request.SecretRequests.ListSecrets;
import io.dunlin.daemon.api.request.SecretRequests.RemoveSecret;
import io.dunlin.overlay.input.BadInput;
import io.dunlin.swarm.Swarm;
import java.io.IOException;
import java.util.Base64;
import java.util.List;
import java.util.function.Supplier;

/** Handles the control API requests for swarm secrets. */
record SecretHandler(Supplier<Swarm> swarm) {
    SecretsReply list(ListSecrets request) throws IOException {
        String name = request.secret();
        return SecretsReply.of(
                name == null ? swarm.get().secrets() : List.of(swarm.get().secret(name)));
    }

    SecretsReply create(CreateSecret request) throws IOException {
        return SecretsReply.of(List.of(swarm.get().createSecret(request.secret(), decode(request.data(), "secret"))));
    }

    SecretsReply remove(RemoveSecret request) throws IOException {
        return SecretsReply.of(List.of(swarm.get().removeSecret(request.secret())));
    }

    static byte[] decode(String data, String kind) {
        try {
            return Base64.getDecoder().decode(data.replaceAll("\\s", ""));
            // The cause is omitted, because the decoder's message quotes a character of the secret.
        } catch (IllegalArgumentException _) {
            throw new BadInput("invalid value for \"data\": expected the " + kind + "'s content in Base64 (RFC 4648)");
        }
    }
}
