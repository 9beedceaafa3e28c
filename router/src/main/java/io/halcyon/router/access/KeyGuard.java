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

/// Judges what one caller does with keys, by his rights as they were a moment ago; before he is
/// refused, by those of now. Thread-safe; never blocks.
public final class KeyGuard {
  /// Allows everything: nobody was asked who he is.
  public static final KeyGuard OPEN = new KeyGuard(null, Caller.ANYBODY);

  private final @Nullable Access access;
  private final Caller caller;
  private final long role;

  KeyGuard(@Nullable Access access, Caller caller) {
    this.access = access;
    this.caller = caller;
    this.role = RequestBinding.role(caller.name());
  }

  /// Returns the caller's role as request ids are bound to it.
  public long role() {
    return role;
  }

  /// Counts a request.
  ///
  /// @return why the caller has to wait before it is served; null if he has not
  public @Nullable Failure early() {
    return access == null ? null : access.early(caller);
  }

  /// Returns what of a request is not allowed, as far as is known here.
  ///
  /// @param uses made only if somebody wants to know, or may not do everything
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

  /// Looks again at what {@link #refused} has returned.
  ///
  /// @param answer called later, on a thread that may not be kept: with why it is refused, or null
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

  /// Returns the failure of a use that is not allowed.
  public static Failure denied(KeyUse use) {
    return new Failure.Denied(KeyRights.denied(use).message());
  }

  /// Goes on with a request, or refuses it: at once if it is allowed, else perhaps later.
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
