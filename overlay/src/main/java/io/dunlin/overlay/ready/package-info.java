/** Asks an application whether it is ready, through a port, a URL or a callback, and keeps its answers. */
@NullMarked
package io.dunlin.overlay.ready;

import org.jspecify.annotations.NullMarked;
