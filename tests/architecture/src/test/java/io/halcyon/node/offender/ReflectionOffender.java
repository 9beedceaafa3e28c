package io.halcyon.node.offender;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;

/// Breaks the architecture rule on reflection, which applies only to some packages.
public final class ReflectionOffender {
  private ReflectionOffender() {}

  static VarHandle offend(Class<?> type) throws ReflectiveOperationException {
    type.getDeclaredField("state").setAccessible(true);
    return MethodHandles.lookup().findVarHandle(type, "state", int.class);
  }
}
