package io.halcyon.router.transact;

import io.halcyon.txn.coordinator.Isolation;

/// Who has begun a transaction and how, for operators.
///
/// @param client `host:port` of the client; empty for what the router itself began
/// @param label given by the client
/// @param session of SQL; 0 for none
record Origin(String client, String label, Isolation isolation, boolean readOnly, int session) {
  Origin(String client, String label, Isolation isolation, boolean readOnly) {
    this(client, label, isolation, readOnly, 0);
  }
}
