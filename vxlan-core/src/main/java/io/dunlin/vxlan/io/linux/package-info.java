/** TUN devices and batched UDP sockets of Linux. They need native access. */
@NullMarked
package io.dunlin.vxlan.io.linux;

import org.jspecify.annotations.NullMarked;
