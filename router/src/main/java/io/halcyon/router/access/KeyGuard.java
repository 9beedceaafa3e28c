package io.halcyon.router.access;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.idempotency.RequestFingerprint;
import io.halcyon.core.runtime.Lists;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.rpc.CallGuard;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.catalog.store.KeyQuotas;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.monitor.TenantUsage;
import io.halcyon.sql.monitor.UsageTable;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Authorizes one caller's key accesses against cached privileges. Before denying an access, it
/// checks again against the current privileges. They are those of the role that had the caller's
/// name when the guard was created. Thread-safe; never blocks an event loop.
public final class KeyGuard {
  /// Allows everything; used when authentication is off.
  public static final KeyGuard OPEN = new KeyGuard(null, Caller.ANONYMOUS, null);

  private static final AuditOutcome DENIED =
      new AuditOutcome(AuditOutcome.Kind.REFUSED, "PERMISSION_DENIED");

  private final @Nullable Access accessControl;
  private final Caller caller;
  private final long role;
  private final Tenant tenant;
  private final @Nullable UsageTable usage;

  KeyGuard(@Nullable Access accessControl, Caller caller, @Nullable UsageTable usage) {
    this.usage = usage;
    this.accessControl = accessControl;
    this.caller = caller;
    this.role = RequestFingerprint.role(caller.name());
    this.tenant = accessControl == null ? new Tenant(0, 0) : accessControl.keyValueTenant(caller);
  }

  /// Returns the tenant to which the caller's requests are charged.
  public Tenant tenant() {
    return tenant;
  }

  /// Returns the counters of the caller's tenant.
  public TenantUsage usage() {
    return usage == null ? TenantUsage.UNREPORTED : usage.of(tenant);
  }

  /// Returns the caller's role in the form that request ids are bound to.
  public long role() {
    return role;
  }

  /// Counts a request against the role's rate limit.
  ///
  /// @return the failure if the limit is exceeded, otherwise null
  public @Nullable Failure checkRateLimit() {
    return accessControl == null ? null : accessControl.checkRateLimit(caller);
  }

  /// Returns the accesses of a request that the cached privileges do not allow, or all of them if
  /// it may pass a limit on stored bytes.
  ///
  /// @param uses called only if auditing is on, or the caller's privileges are restricted, or it
  ///   has such a limit
  public List<KeyAccess> findDenied(Supplier<List<KeyAccess>> uses) {
    if (accessControl == null) {
      return List.of();
    }
    KeyPrivileges keyPrivileges = accessControl.cachedKeyPrivileges(tenant.role());
    if (keyPrivileges == null) {
      return uses.get();
    }
    KeyQuotas quotas = accessControl.keyQuotas(tenant);
    if (!quotas.isEmpty()) {
      List<KeyAccess> all = uses.get();
      if (Lists.any(all, access -> access.storedBytes() > 0)
          && (Lists.any(all, access -> !keyPrivileges.allows(access))
              || !quotas.tryAdd(prefix -> KeyAccess.bytesStoredUnder(prefix, all)))) {
        return all;
      }
    }
    if (keyPrivileges.allowsAll() && !accessControl.countsAccesses()) {
      return List.of();
    }
    List<KeyAccess> refused = new ArrayList<>();
    for (KeyAccess access : uses.get()) {
      if (keyPrivileges.allows(access)) {
        audit(access, true);
      } else {
        refused.add(access);
      }
    }
    return refused;
  }

  private void audit(KeyAccess access, boolean allowed) {
    if (accessControl != null && accessControl.countsAccesses()) {
      accessControl.countAccess(caller, access.privilege().name(), access.auditPrefix(), allowed);
    }
  }

  /// Checks the accesses that {@link #findDenied} returned against the current privileges and
  /// limits.
  ///
  /// @param callback called later with the failure, or with null if all are allowed; must not block
  public void recheck(List<KeyAccess> refused, Consumer<@Nullable Failure> callback) {
    CallGuard.startThread("halcyon-access", () -> callback.accept(checkCurrentPrivileges(refused)));
  }

  private @Nullable Failure checkCurrentPrivileges(List<KeyAccess> refused) {
    if (accessControl == null) {
      return null;
    }
    try {
      KeyPrivileges keyPrivileges = accessControl.currentKeyPrivileges(tenant.role());
      Failure denied = null;
      for (KeyAccess access : refused) {
        boolean allowed = keyPrivileges.allows(access);
        audit(access, allowed);
        denied = allowed || denied != null ? denied : denied(access);
      }
      if (denied == null) {
        accessControl.keyQuotas(tenant).add(prefix -> KeyAccess.bytesStoredUnder(prefix, refused));
      }
      return denied;
    } catch (SqlError exceeded) {
      // Clients retry RESOURCE_EXHAUSTED, which cannot help here.
      return new Failure.Denied(exceeded.message());
    } catch (HalcyonException e) {
      return e.failure();
    }
  }

  /// Returns why a stream must end; null while the cached privileges allow its accesses. A stream
  /// that ends because they are too old can be resumed.
  public @Nullable Failure checkStream(Supplier<List<KeyAccess>> uses) {
    List<KeyAccess> refused = findDenied(uses);
    if (accessControl == null || refused.isEmpty()) {
      return null;
    }
    KeyPrivileges known = accessControl.cachedKeyPrivileges(tenant.role());
    return known == null || known.allows(refused.getFirst())
        ? new Failure.Unavailable("this router has not been able to read the privileges")
        : denied(refused.getFirst());
  }

  private Failure denied(KeyAccess access) {
    if (accessControl != null) {
      AuditClass auditClass =
          access.privilege() == KeyRight.READ ? AuditClass.READ : AuditClass.WRITE;
      AuditEvent event = AuditEvent.of(auditClass, auditClass.name(), access.auditPrefix());
      accessControl.trail().refused(caller.actor("", ""), event, DENIED);
    }
    return new Failure.Denied(KeyPrivileges.denied(access).message());
  }

  /// Authorizes a request and calls `allowed` or `denied`. The callback runs synchronously if the
  /// cached privileges allow the request, and otherwise on another thread.
  public void authorize(
      Supplier<List<KeyAccess>> uses, Runnable allowed, Consumer<Failure> denied) {
    List<KeyAccess> refused = findDenied(uses);
    if (refused.isEmpty()) {
      allowed.run();
      return;
    }
    recheck(
        refused,
        failure -> {
          if (failure == null) {
            allowed.run();
          } else {
            denied.accept(failure);
          }
        });
  }
}
