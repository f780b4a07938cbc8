/** The handlers of {@code ping} and {@code netcheck}, which diagnose the paths between nodes. */
@NullMarked
package io.dunlin.daemon.handlers.paths;

import org.jspecify.annotations.NullMarked;
