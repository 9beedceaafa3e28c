/// Workloads that test whether a running cluster upholds its guarantees. They access Halcyon only
/// through its Java client, and the checkers analyze their histories. `halcyon verify` and the
/// chaos tests run them. Start at {@link io.halcyon.verify.run.Runner}.
@NullMarked
package io.halcyon.verify;

import org.jspecify.annotations.NullMarked;
