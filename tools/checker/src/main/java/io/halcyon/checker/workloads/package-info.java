/// Checks of single workloads, each for one familiar invariant: money is conserved, nothing added
/// to a set is lost, a queue delivers each element to one worker. They are small pure classes over
/// the history of {@link io.halcyon.checker.transactions}. They detect less than the transaction
/// checker, but their reports are easier to read. Start at {@link
/// io.halcyon.checker.workloads.WorkloadCheck}.
@NullMarked
package io.halcyon.checker.workloads;

import org.jspecify.annotations.NullMarked;
