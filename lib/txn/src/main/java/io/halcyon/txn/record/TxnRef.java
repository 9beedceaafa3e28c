package io.halcyon.txn.record;

/// An attempt's id and its anchor.
///
/// @param anchor the key whose shard holds the transaction record, the heartbeats and the request's
///   outcome. It is a key and not a shard, so it still locates the record after tokens have moved.
///   All attempts of a request have the same anchor.
public record TxnRef(TxnId id, Key anchor) {
  @Override
  public String toString() {
    return id + "@" + anchor;
  }
}
