/** What the parts of one node share: its lock, its environment and its shutdown sequence. */
@NullMarked
package io.dunlin.node.runtime;

import org.jspecify.annotations.NullMarked;
