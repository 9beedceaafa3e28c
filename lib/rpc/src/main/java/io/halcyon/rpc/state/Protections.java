package io.halcyon.rpc.state;

import io.halcyon.proto.v1.HistoryProtection;

/// Tells the history protections of replication slots from the others. Stateless.
public final class Protections {
  /// What the name of a slot's protection begins with.
  public static final String SLOT_PREFIX = "slot ";

  private Protections() {}

  public static boolean isOfSlot(HistoryProtection protection) {
    return protection.hasFeedRole() && protection.getName().startsWith(SLOT_PREFIX);
  }
}
