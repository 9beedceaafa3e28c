package io.halcyon.router.activity;

import io.halcyon.rpc.trace.TraceHeader;
import io.halcyon.rpc.trace.TraceSpan;
import io.halcyon.rpc.trace.Tracing;
import io.halcyon.sql.session.Identity;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Starts the spans of one session's statements. Owned by the session's thread.
final class SessionTraces {
  private static final Pattern TAG = Pattern.compile("traceparent='([0-9a-f-]{55})'");

  /// How many characters at each end of a statement are searched for a comment.
  private static final int COMMENT_CHARS_MAX = 2_048;

  private final Tracing tracing;
  private final Identity identity;
  // The transaction's trace parent. Drivers put no comment on COMMIT, which is where a transaction
  // replicates.
  private String ofTransaction = "";

  SessionTraces(Tracing tracing, Identity identity) {
    this.tracing = tracing;
    this.identity = identity;
  }

  /// @param sent the parent sent separately from the SQL text; may be empty. A parent in a comment
  ///   overrides it.
  TraceSpan begin(String sql, String sent, boolean inTransaction) {
    if (!tracing.enabled()) {
      return TraceSpan.NONE;
    }
    String commented = inComment(sql);
    String given = commented.isEmpty() ? TraceHeader.checked(sent) : commented;
    String parent = given.isEmpty() && inTransaction ? ofTransaction : given;
    TraceSpan span = tracing.request("sql", parent);
    ofTransaction = parent.isEmpty() ? span.traceparent() : parent;
    if (span.sampled()) {
      span.set("db.system.name", "halcyon");
      span.set("db.namespace", identity.database());
      span.set("db.query.text", Redaction.of(sql));
      span.set("halcyon.session", identity.processId());
    }
    return span;
  }

  /// Returns the `traceparent` of a leading or trailing sqlcommenter comment; empty if there is
  /// none.
  static String inComment(String sql) {
    String head = sql.substring(0, Math.min(sql.length(), COMMENT_CHARS_MAX)).stripLeading();
    String tail = sql.substring(Math.max(0, sql.length() - COMMENT_CHARS_MAX)).stripTrailing();
    String leading = head.startsWith("/*") ? head.substring(0, head.indexOf("*/") + 1) : "";
    String trailing =
        tail.endsWith("*/") || tail.endsWith("*/;")
            ? tail.substring(tail.lastIndexOf("/*") + 1)
            : "";
    Matcher tag = TAG.matcher(leading + trailing);
    return tag.find() ? tag.group(1) : "";
  }
}
