package io.halcyon.router.txn;

import io.halcyon.txn.coordinator.Isolation;

/// Describes which client began a transaction and in which mode, for operators.
///
/// @param client `host:port` of the client; empty if the router began it
/// @param label the label that the client set
/// @param session the SQL session's id; 0 for none
/// @param staleMillis the initial age of its snapshot, if followers may serve it; otherwise 0
public record TransactionMetadata(
    String client,
    String label,
    Isolation isolation,
    boolean readOnly,
    int session,
    int staleMillis) {
  public TransactionMetadata(
      String client, String label, Isolation isolation, boolean readOnly, int session) {
    this(client, label, isolation, readOnly, session, 0);
  }

  public TransactionMetadata(String client, String label, Isolation isolation, boolean readOnly) {
    this(client, label, isolation, readOnly, 0);
  }
}
