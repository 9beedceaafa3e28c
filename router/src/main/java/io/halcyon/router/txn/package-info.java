/// The I/O shell around `io.halcyon.txn.coordinator`, which all of the router's APIs share. It
/// depends on none of them: `sql`, `kv` and `admin` build on this package, and it sends its
/// requests through `shard`.
///
/// Start with [io.halcyon.router.txn.Transactions], the registry. One transaction is a
/// [io.halcyon.router.txn.TransactionDriver], which a [io.halcyon.router.txn.Strand] owns. Callers
/// either submit commands to the driver with a callback, or block in a
/// [io.halcyon.router.txn.BlockingTxnClient]. [io.halcyon.router.txn.TxnFailures] maps the results
/// to failures.
@NullMarked
package io.halcyon.router.txn;

import org.jspecify.annotations.NullMarked;
