/// Recorded histories and their checkers. This is a pure library without its own I/O, clocks or
/// threads, used by tests and by users who check their own clusters.
///
/// Single keys: {@link io.halcyon.checker.history.History} and {@link
/// io.halcyon.checker.linearizability.LinearizabilityChecker}. Transactions: {@link
/// io.halcyon.checker.transactions.TransactionRecorder} and {@link
/// io.halcyon.checker.transactions.TransactionChecker}. The invariant of one workload: {@link
/// io.halcyon.checker.workloads.WorkloadCheck}. A report on all of them: {@link
/// io.halcyon.checker.report.HtmlReport}.
@NullMarked
package io.halcyon.checker;

import org.jspecify.annotations.NullMarked;
