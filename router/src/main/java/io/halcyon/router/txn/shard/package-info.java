/// Sends the requests of the transaction protocol to shards: routing by the ring, encoding, and
/// retries at an anchor. It knows neither the router's open transactions nor their clients.
///
/// Start with [io.halcyon.router.txn.shard.TxnShardClient].
/// [io.halcyon.router.txn.shard.IntentResolver] uses it to unblock single operations.
@NullMarked
package io.halcyon.router.txn.shard;

import org.jspecify.annotations.NullMarked;
