/** The life of a cluster of short-lived JVMs. */
@NullMarked
package io.dunlin.compatibility.fleet;

import org.jspecify.annotations.NullMarked;
