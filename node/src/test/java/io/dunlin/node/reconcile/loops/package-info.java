@NullMarked
package io.dunlin.node.reconcile.loops;

import org.jspecify.annotations.NullMarked;
