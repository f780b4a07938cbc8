/** Reorders the packets of a batch for sending. Not part of the API. */
@NullMarked
package io.dunlin.vxlan.grouping;

import org.jspecify.annotations.NullMarked;
