@NullMarked
package io.dunlin.node.network.endpoints;

import org.jspecify.annotations.NullMarked;
