/** What the Engine API needs from the node that serves it, and the adapter for an embedded swarm node. */
@NullMarked
package io.dunlin.engine.host;

import org.jspecify.annotations.NullMarked;
