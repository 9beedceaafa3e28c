package io.halcyon.router.rpc;

import io.halcyon.router.access.RequestCategory;
import io.halcyon.sql.audit.AuditEvent;
import java.util.Map;
import java.util.function.Function;

/// Who may make a gRPC call, and how the call is audited.
///
/// @param event names the call, without its request
/// @param ofRequest returns the event of a request, with its object and change
/// @param ofResponse returns the fields that a response adds to the outcome
record CallPolicy(
    RequestCategory category,
    Recording recording,
    AuditEvent event,
    Function<Object, AuditEvent> ofRequest,
    Function<Object, Map<String, String>> ofResponse) {
  /// What a permitted call leaves in the audit trail. A refusal is always recorded.
  enum Recording {
    /// Nothing: it only reads the cluster's state, or it reads and writes users' data.
    NONE,
    /// An attempt and its outcome.
    EACH,
    /// An attempt, which has succeeded with the first message of the stream.
    START,
    /// One attempt and one outcome for all calls of a connection that have equal events.
    SERIES,
    /// What its service records, because the work goes on when the call is cancelled.
    BY_SERVICE
  }
}
