/** What the library, the agent or a command asks for when it joins, and how it is told what delays the start. */
@NullMarked
package io.dunlin.overlay.settings;

import org.jspecify.annotations.NullMarked;
