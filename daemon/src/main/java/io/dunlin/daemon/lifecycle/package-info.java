/** The daemon's life cycle: it starts a node, keeps it running and shuts it down. */
@NullMarked
package io.dunlin.daemon.lifecycle;

import org.jspecify.annotations.NullMarked;
