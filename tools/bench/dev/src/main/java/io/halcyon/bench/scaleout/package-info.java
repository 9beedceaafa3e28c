/// Measures CPU time, requests and log entries while the number of nodes grows. It sees the servers
/// only through their metrics and `/proc`. Start at {@link
/// io.halcyon.bench.scaleout.ScaleOutCommand}.
@NullMarked
package io.halcyon.bench.scaleout;

import org.jspecify.annotations.NullMarked;
