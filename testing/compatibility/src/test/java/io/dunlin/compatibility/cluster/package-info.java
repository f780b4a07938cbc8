/** Tests clusters that mix released nodes with current ones. */
@NullMarked
package io.dunlin.compatibility.cluster;

import org.jspecify.annotations.NullMarked;
