@NullMarked
package io.dunlin.node.flows;

import org.jspecify.annotations.NullMarked;
