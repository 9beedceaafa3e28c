/// The HTTP endpoints of a process, for metrics and health probes, on the JDK's built-in server.
///
/// This package must not depend on the sources of the metrics. Start reading at {@link
/// io.halcyon.rpc.http.HttpEndpoints}.
@NullMarked
package io.halcyon.rpc.http;

import org.jspecify.annotations.NullMarked;
