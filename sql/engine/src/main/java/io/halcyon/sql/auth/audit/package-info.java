/// Decides what the audit trail is told about a session's SQL, and keeps secrets out of it
/// (docs/reference/audit-records.md). Knows neither the format of a record nor where it is written.
/// Start with `SessionAudit`.
@NullMarked
package io.halcyon.sql.auth.audit;

import org.jspecify.annotations.NullMarked;
