/** Exit codes and suggestions for misspelled words, shared by the daemon and the command line. */
@NullMarked
package io.dunlin.daemon.errors;

import org.jspecify.annotations.NullMarked;
