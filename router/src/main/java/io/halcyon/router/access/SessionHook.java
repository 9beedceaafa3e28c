package io.halcyon.router.access;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.SqlState;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.dispatch.AdmissionGate;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.error.SqlError;

/// Connects a client's SQL session to the audit trail, its role's rate limit and the router's
/// admission gate.
///
/// @param place the prefix of the objects whose accesses are counted
record SessionHook(Access access, Caller caller, Actor actor, String place, AdmissionGate gate)
    implements AuditAndQuotaHook {
  @Override
  public AuditAttempt attempt(AuditEvent event) {
    return access.trail().attempt(actor, event);
  }

  @Override
  public void record(AuditEvent event) {
    access.trail().record(actor, event);
  }

  @Override
  public void refused(AuditEvent event, AuditOutcome outcome) {
    access.trail().refused(actor, event, outcome);
  }

  @Override
  public void onAccess(String operation, String object, boolean allowed) {
    if (access.countsAccesses()) {
      access.countAccess(caller, operation, place.concat(object), allowed);
    }
  }

  @Override
  public void beforeStatement() {
    Failure cutOff = gate.checkInProgress();
    if (cutOff != null) {
      throw new SqlError(SqlState.CANNOT_CONNECT_NOW, cutOff.message())
          .withHint("Retry on another router.");
    }
    Failure early = access.isOpen() ? null : access.checkRateLimit(caller);
    if (early != null) {
      throw new SqlError(SqlState.CONFIGURATION_LIMIT_EXCEEDED, early.message());
    }
  }
}
