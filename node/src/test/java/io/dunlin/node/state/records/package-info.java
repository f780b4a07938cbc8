@NullMarked
package io.dunlin.node.state.records;

import org.jspecify.annotations.NullMarked;
