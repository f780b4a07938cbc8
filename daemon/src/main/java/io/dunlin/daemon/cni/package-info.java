/** What a node does for container runtimes that attach containers by the Container Network Interface (CNI 1.1). */
@NullMarked
package io.dunlin.daemon.cni;

import org.jspecify.annotations.NullMarked;
