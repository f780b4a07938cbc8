/** How a command ends: exit codes, and failures told in one line. */
@NullMarked
package io.dunlin.daemon.errors;

import org.jspecify.annotations.NullMarked;
