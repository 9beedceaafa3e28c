/// The client's gRPC calls outside the pipeline: unary calls, watch and feed streams, and
/// transaction and SQL sessions. Internal to the client library.
@NullMarked
package io.halcyon.client.rpc;

import org.jspecify.annotations.NullMarked;
