/**
 * The wire formats of the rows that nodes exchange through gossip. Later versions may append fields, but never change
 * existing ones.
 */
@NullMarked
package io.dunlin.node.state.records;

import org.jspecify.annotations.NullMarked;
