/** The JSON replies of the control API. Scripts read them, so the names of their fields must not change. */
@NullMarked
package io.dunlin.daemon.api.reply;

import org.jspecify.annotations.NullMarked;
