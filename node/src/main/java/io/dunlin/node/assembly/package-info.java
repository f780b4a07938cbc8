/**
 * Creates the parts of a node, connects them, and starts and stops them. Start with {@link
 * io.dunlin.node.assembly.NodeAssembly}.
 */
@NullMarked
package io.dunlin.node.assembly;

import org.jspecify.annotations.NullMarked;
