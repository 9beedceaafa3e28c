/// The SQL engine's storage, implemented on the router's transactions. It converts storage
/// operations into coordinator commands, and knows neither SQL statements nor the wire protocols.
/// Its methods block on the session's thread.
///
/// Start with [io.halcyon.router.txn.sql.TransactionStorage]. It begins a
/// [io.halcyon.router.txn.sql.DistributedTransaction], or for an autocommit query a
/// [io.halcyon.router.txn.sql.QuerySnapshot].
@NullMarked
package io.halcyon.router.txn.sql;

import org.jspecify.annotations.NullMarked;
