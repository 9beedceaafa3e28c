package io.halcyon.router.transact;

import io.halcyon.txn.coordinator.Isolation;

/// Who has begun a transaction and how, for operators.
///
/// @param client `host:port` of the client; empty for what the router itself began
/// @param label given by the client
/// @param session of SQL; 0 for none
/// @param staleMillis the age that its snapshot began with, if followers may serve it; else 0
record Origin(
    String client,
    String label,
    Isolation isolation,
    boolean readOnly,
    int session,
    int staleMillis) {
  Origin(String client, String label, Isolation isolation, boolean readOnly, int session) {
    this(client, label, isolation, readOnly, session, 0);
  }

  Origin(String client, String label, Isolation isolation, boolean readOnly) {
    this(client, label, isolation, readOnly, 0);
  }
}
