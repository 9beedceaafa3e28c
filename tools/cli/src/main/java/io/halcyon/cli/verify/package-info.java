/// `halcyon verify`: runs the workloads of {@link io.halcyon.verify} against a cluster, optionally
/// injects faults into a local cluster, and reports the results. Start at {@link
/// io.halcyon.cli.verify.VerifyCommand}.
@NullMarked
package io.halcyon.cli.verify;

import org.jspecify.annotations.NullMarked;
