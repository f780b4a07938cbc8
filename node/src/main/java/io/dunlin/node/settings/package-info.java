/**
 * Declares each setting of a node once, in {@link io.dunlin.node.settings.NodeSettings}. The agent initializes this package
 * before {@code main}, so it uses no library, and builds costly defaults only on demand.
 */
@NullMarked
package io.dunlin.node.settings;

import org.jspecify.annotations.NullMarked;
