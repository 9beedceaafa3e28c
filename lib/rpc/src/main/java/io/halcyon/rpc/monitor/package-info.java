/// What nodes and routers both measure about their own process, and its recent history. Knows no
/// metrics library and no user data.
///
/// Start reading at {@link io.halcyon.rpc.monitor.MetricSampler}.
@NullMarked
package io.halcyon.rpc.monitor;

import org.jspecify.annotations.NullMarked;
