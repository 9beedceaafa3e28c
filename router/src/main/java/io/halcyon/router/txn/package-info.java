/// Transactions at the router: the I/O shell around `io.halcyon.txn.coordinator`, the sessions and
/// one-shot programs on top of it, and the operators' view of them.
///
/// Start with {@link io.halcyon.router.txn.Transactions}; one transaction is a {@link
/// io.halcyon.router.txn.TransactionDriver}. The package does not depend on gRPC. Each transaction
/// is owned by a {@link io.halcyon.router.txn.Strand}. Only the front ends for SQL and for the
/// router's own requests block, on the caller's thread.
@NullMarked
package io.halcyon.router.txn;

import org.jspecify.annotations.NullMarked;
