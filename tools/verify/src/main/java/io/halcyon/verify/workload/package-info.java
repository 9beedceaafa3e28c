/// The workloads: each client's next operation, the history that is recorded, and how it is
/// checked. Independent of threads and time limits, so that tests can run the clients of a workload
/// in any order. Start at {@link io.halcyon.verify.workload.WorkloadKind}.
@NullMarked
package io.halcyon.verify.workload;

import org.jspecify.annotations.NullMarked;
