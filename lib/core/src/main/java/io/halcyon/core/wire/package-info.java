/// The wire format of the batching streams from client to router and from router to node. Encoding
/// only, without gRPC.
@NullMarked
package io.halcyon.core.wire;

import org.jspecify.annotations.NullMarked;
