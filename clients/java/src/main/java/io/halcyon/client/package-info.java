/// The Java client: synchronous, asynchronous and streaming access to a Halcyon cluster through one
/// or more routers.
///
/// The client retries each call within its deadline. All attempts of a write share one request ID,
/// so the write is applied at most once. Routers do all routing; this package must not depend on
/// shards or nodes.
///
/// Start with {@link io.halcyon.client.HalcyonClient}. A key-value call passes through {@link
/// io.halcyon.client.AsyncClient}, `RequestEncoders` (encoding) and `OperationRun` (retries).
@NullMarked
package io.halcyon.client;

import org.jspecify.annotations.NullMarked;
