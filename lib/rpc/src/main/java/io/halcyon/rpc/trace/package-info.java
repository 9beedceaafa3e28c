/// Traces of requests, for routers and nodes. Start at `Tracing`. Only `OtlpTracing` knows
/// OpenTelemetry, and it is loaded only if a collector is configured.
@NullMarked
package io.halcyon.rpc.trace;

import org.jspecify.annotations.NullMarked;
