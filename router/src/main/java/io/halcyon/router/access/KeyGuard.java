package io.halcyon.router.access;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.id.RequestBinding;
import io.halcyon.sql.privilege.KeyRights;
import io.halcyon.sql.privilege.KeyUse;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Authorizes one caller's key accesses against cached privileges. Before denying an access, it
/// checks again against the current privileges. Thread-safe; never blocks.
public final class KeyGuard {
  /// Allows everything; used when authentication is off.
  public static final KeyGuard OPEN = new KeyGuard(null, Caller.ANYBODY);

  private final @Nullable Access access;
  private final Caller caller;
  private final long role;

  KeyGuard(@Nullable Access access, Caller caller) {
    this.access = access;
    this.caller = caller;
    this.role = RequestBinding.role(caller.name());
  }

  /// Returns the caller's role in the form that request ids are bound to.
  public long role() {
    return role;
  }

  /// Counts a request against the role's rate limit.
  ///
  /// @return the failure if the limit is exceeded, otherwise null
  public @Nullable Failure early() {
    return access == null ? null : access.early(caller);
  }

  /// Returns the accesses of a request that the cached privileges do not allow.
  ///
  /// @param uses called only if auditing is on or the caller's privileges are restricted
  public List<KeyUse> refused(Supplier<List<KeyUse>> uses) {
    if (access == null) {
      return List.of();
    }
    KeyRights rights = access.keys(caller);
    if (rights.areAll() && !access.isAudited()) {
      return List.of();
    }
    List<KeyUse> refused = new ArrayList<>();
    for (KeyUse use : uses.get()) {
      if (rights.allow(use)) {
        tell(use, true);
      } else {
        refused.add(use);
      }
    }
    return refused;
  }

  private void tell(KeyUse use, boolean allowed) {
    if (access != null && access.isAudited()) {
      access.used(caller, use.right().name(), use.area(), allowed);
    }
  }

  /// Checks the accesses that {@link #refused} returned against the current privileges.
  ///
  /// @param answer called later with the failure, or with null if all are allowed; must not block
  public void lookAgain(List<KeyUse> refused, Consumer<@Nullable Failure> answer) {
    Thread.ofVirtual().name("halcyon-access").start(() -> answer.accept(denial(refused)));
  }

  private @Nullable Failure denial(List<KeyUse> refused) {
    if (access == null) {
      return null;
    }
    try {
      KeyRights rights = access.keysNow(caller);
      Failure denied = null;
      for (KeyUse use : refused) {
        boolean allowed = rights.allow(use);
        tell(use, allowed);
        denied = allowed || denied != null ? denied : denied(use);
      }
      return denied;
    } catch (HalcyonException e) {
      return e.failure();
    }
  }

  /// Returns the failure for a denied access.
  public static Failure denied(KeyUse use) {
    return new Failure.Denied(KeyRights.denied(use).message());
  }

  /// Authorizes a request and calls `allowed` or `denied`. The callback runs synchronously if the
  /// cached privileges allow the request, and otherwise on another thread.
  public void judge(Supplier<List<KeyUse>> uses, Runnable allowed, Consumer<Failure> denied) {
    List<KeyUse> refused = refused(uses);
    if (refused.isEmpty()) {
      allowed.run();
      return;
    }
    lookAgain(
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
