/** The name resolver and the load balancer through which a channel follows a service's members. gRPC finds them as services. */
@NullMarked
package io.dunlin.grpc.balancing;

import org.jspecify.annotations.NullMarked;
