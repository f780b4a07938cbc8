@NullMarked
package io.dunlin.node.policy;

import org.jspecify.annotations.NullMarked;
