/** Formats the control API's replies as readable text. The command line and the agent's jar print the same text. */
@NullMarked
package io.dunlin.daemon.text;

import org.jspecify.annotations.NullMarked;
