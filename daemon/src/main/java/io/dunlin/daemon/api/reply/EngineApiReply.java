package io.dunlin.daemon.api.reply;

import org.jspecify.annotations.Nullable;

/**
 * The socket on which a node serves Docker's Engine API.
 *
 * @param socket the absolute path of the socket, or null if the node serves none
 * @param reason why there is no socket, or empty if there is one
 */
public record EngineApiReply(@Nullable String socket, String reason) {}
