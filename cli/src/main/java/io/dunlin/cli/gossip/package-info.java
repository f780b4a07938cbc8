/**
 * The agent behind {@code overlay-node gossip}: a gossip-only cluster member that prints events and accepts commands.
 */
@NullMarked
package io.dunlin.cli.gossip;

import org.jspecify.annotations.NullMarked;
