@NullMarked
package io.dunlin.node.managers;

import org.jspecify.annotations.NullMarked;
