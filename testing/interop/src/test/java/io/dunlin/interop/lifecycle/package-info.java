/** Tests of how a JVM with the agent starts, joins, restarts and exits. */
@NullMarked
package io.dunlin.interop.lifecycle;

import org.jspecify.annotations.NullMarked;
