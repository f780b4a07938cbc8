@NullMarked
package io.dunlin.node.routes;

import org.jspecify.annotations.NullMarked;
