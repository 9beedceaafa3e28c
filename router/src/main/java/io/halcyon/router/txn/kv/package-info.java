/// The transactions of the key-value API. It converts protobuf requests into coordinator commands
/// and their results into responses, and does not depend on gRPC.
///
/// - [io.halcyon.router.txn.kv.TransactionSessions] serves interactive transactions.
/// - [io.halcyon.router.txn.kv.ProgramExecutor] runs programs, which arrive in one message.
/// - [io.halcyon.router.txn.kv.KvTransactions] runs the requests that the router implements itself,
///   such as leases and locks. Only these block.
@NullMarked
package io.halcyon.router.txn.kv;

import org.jspecify.annotations.NullMarked;
