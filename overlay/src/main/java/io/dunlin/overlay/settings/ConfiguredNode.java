package io.dunlin.overlay.settings;

import io.dunlin.node.settings.Settings;
import java.nio.file.Path;

/**
 * A node that the daemon's configuration file describes.
 *
 * @param location the prefix of error messages about the node's settings
 * @param hasStaticKeys whether the file has security associations, with which a network is encrypted without a gossip key
 */
public record ConfiguredNode(Path path, String location, Settings node, boolean hasStaticKeys) {}
