/// Decides whether a history of transactions satisfies an isolation level, from the clients'
/// observations alone (Kingsbury & Alvaro, "Elle: Inferring Isolation Anomalies from Experimental
/// Observations", VLDB 2020; the anomalies are Adya's, "Weak Consistency", 1999).
///
/// Record with {@link io.halcyon.checker.transactions.TransactionRecorder}, then check with {@link
/// io.halcyon.checker.transactions.TransactionChecker}. This package handles keys, versions and
/// explanations; the graph algorithms are in {@link io.halcyon.checker.transactions.graph}.
@NullMarked
package io.halcyon.checker.transactions;

import org.jspecify.annotations.NullMarked;
