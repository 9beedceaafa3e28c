/// All of the router's gRPC code: the public services, the streams to nodes, and the subscription
/// to the cluster state. It only translates and delegates.
@NullMarked
package io.halcyon.router.rpc;

import org.jspecify.annotations.NullMarked;
