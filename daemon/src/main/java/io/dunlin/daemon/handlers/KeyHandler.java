package io.dunlin.daemon.handlers;

import io.dunlin.daemon.api.reply.KeysReply;
import io.dunlin.node.OverlayNode;
import io.dunlin.overlay.input.BadInput;

/**
 * Handles the control API requests for network encryption keys.
 *
 * @param mayReveal whether clients may read the keys
 */
record KeyHandler(OverlayNode node, boolean mayReveal) {
    KeysReply status() {
        return KeysReply.of(node)
                .orElseThrow(
                        () -> new BadInput(
                                "node " + node.name()
                                        + " does not rotate keys: key rotation requires gossip with a keyFile (\"gossip\" in the configuration file)"));
    }

    KeysReply rotate() {
        KeysReply before = status();
        node.rotateKeys();
        return before;
    }

    KeysReply.Revealed reveal() {
        if (!mayReveal) {
            throw new BadInput("node " + node.name()
                    + " does not allow key export: start it with overlay-node run --unsafe-show-keys to enable it");
        }
        return new KeysReply.Revealed(node.revealAssociations());
    }
}
