@NullMarked
package io.dunlin.tcp.sockets;

import org.jspecify.annotations.NullMarked;
