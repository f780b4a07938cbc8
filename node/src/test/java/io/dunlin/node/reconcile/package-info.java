@NullMarked
package io.dunlin.node.reconcile;

import org.jspecify.annotations.NullMarked;
