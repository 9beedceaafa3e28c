/// Transactions as operators see them: lists, row locks, outcomes and aborts. It serves one router;
/// `router.peers` combines the responses of all.
///
/// Start with [io.halcyon.router.txn.admin.TransactionAdmin].
@NullMarked
package io.halcyon.router.txn.admin;

import org.jspecify.annotations.NullMarked;
