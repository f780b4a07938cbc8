/** The life of a cluster of short-lived JVMs, with the current code and with that of a release. */
@NullMarked
package io.dunlin.compatibility.fleet;

import org.jspecify.annotations.NullMarked;
