/**
 * The wire formats of the rows that nodes exchange through gossip. Later versions may append fields, but never change
 * existing ones.
 *
 * <p>This package is internal: only {@code io.dunlin.node} is API. Its public types serve the other packages of the
 * node, and may change in any version.
 */
@NullMarked
package io.dunlin.node.records;

import org.jspecify.annotations.NullMarked;
