package io.halcyon.router.kv;

/// The type of a client's operation; the tag of the per-operation metrics.
public enum KvOperation {
  GET,
  PUT,
  DELETE,
  INCREMENT,
  MULTI_GET,
  BATCH,
  CONDITIONAL,
  SCAN
}
