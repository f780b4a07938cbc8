/** Decides where a pod's connections go, and keeps the list of its unencrypted peers. Nothing here does I/O. */
@NullMarked
package io.dunlin.kubernetes.routing;

import org.jspecify.annotations.NullMarked;
