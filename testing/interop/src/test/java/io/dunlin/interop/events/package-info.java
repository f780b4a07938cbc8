/** The contract that all five entrances keep through ordinary events (docs/adr/0103). */
@NullMarked
package io.dunlin.interop.events;

import org.jspecify.annotations.NullMarked;
