/**
 * Key management for encrypted networks: generates and rotates keys together with the other nodes, and installs them in
 * the workers.
 */
@NullMarked
package io.dunlin.node.state.keys;

import org.jspecify.annotations.NullMarked;
