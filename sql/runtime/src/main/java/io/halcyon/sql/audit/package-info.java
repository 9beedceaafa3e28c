/// What the audit trail is told: an `AuditEvent`, and the outcome of its `AuditAttempt`. The router
/// adds who acted, and writes the records.
@NullMarked
package io.halcyon.sql.audit;

import org.jspecify.annotations.NullMarked;
