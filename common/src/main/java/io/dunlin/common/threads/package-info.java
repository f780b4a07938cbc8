/**
 * The {@link io.dunlin.common.threads.Supervisor} of a node's threads, locks that keep working on a JDK whose virtual threads
 * are pinned inside monitors, and a check for concurrent use. Not API.
 */
@NullMarked
package io.dunlin.common.threads;

import org.jspecify.annotations.NullMarked;
