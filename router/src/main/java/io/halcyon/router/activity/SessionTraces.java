package io.halcyon.router.activity;

import io.halcyon.rpc.trace.TraceHeader;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.rpc.trace.Tracing;
import io.halcyon.sql.session.Identity;

/// Starts the spans of one session's statements. Owned by the session's thread.
final class SessionTraces {
  private final Tracing tracing;
  private final Identity identity;
  // The transaction's trace parent. Drivers put no comment on COMMIT, which is where a transaction
  // replicates.
  private String ofTransaction = "";

  SessionTraces(Tracing tracing, Identity identity) {
    this.tracing = tracing;
    this.identity = identity;
  }

  /// @param tags those that the statement itself has
  /// @param sent the parent sent separately from the SQL text; may be empty. A parent in a comment
  ///   overrides it.
  TraceSpan begin(QueryTags tags, String sent, boolean inTransaction) {
    if (!tracing.enabled()) {
      return TraceSpan.NONE;
    }
    String commented = TraceHeader.checked(tags.traceparent());
    String given = commented.isEmpty() ? TraceHeader.checked(sent) : commented;
    String parent = given.isEmpty() && inTransaction ? ofTransaction : given;
    TraceSpan span = tracing.request("sql", parent);
    ofTransaction = parent.isEmpty() ? span.traceparent() : parent;
    return span;
  }

  /// Describes a statement in its span, and ends the span.
  void end(TraceSpan span, StatementReport statement) {
    span.set("db.system.name", "halcyon");
    span.set("db.namespace", identity.database());
    span.set("db.query.text", statement.text());
    span.set("halcyon.session", identity.processId());
    span.set("halcyon.user", QueryTags.printable(identity.user(), OpenSession.NAME_CHARS_MAX));
    if (!statement.application().isEmpty()) {
      span.set("halcyon.application_name", statement.application());
    }
    statement
        .tags()
        .forEach((key, value) -> {
          if (!key.equals("traceparent") && !key.equals("tracestate")) {
            span.set("halcyon.tag." + key, value);
          }
        });
    span.end();
  }
}
