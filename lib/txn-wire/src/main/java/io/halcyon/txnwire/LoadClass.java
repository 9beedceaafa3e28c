package io.halcyon.txnwire;

/// How a request counts in its shard's load, which decides about splits. It never changes the
/// response.
public enum LoadClass {
  /// A client's request for shard keys that it names. A split divides such requests.
  KEYED,
  /// A client's read of a range that fixes no shard key. Both halves of a split receive it.
  FAN_OUT,
  /// Part of a load, a large transaction, a schema change or `ANALYZE`. It does not count, because
  /// the work ends and a split would stay.
  BULK
}
