/** Long-running tests that inject random faults into a cluster. */
@NullMarked
package io.dunlin.cli.history;

import org.jspecify.annotations.NullMarked;
