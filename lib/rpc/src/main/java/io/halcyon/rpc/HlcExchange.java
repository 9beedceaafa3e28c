package io.halcyon.rpc;

import io.halcyon.core.hlc.HlcClock;

/// A stream's access to its process's HLC. Each outgoing frame carries a reading, and the peer's
/// reading is merged before an incoming frame is processed. Thread-safe.
public interface HlcExchange {
  /// For processes without a clock of their own (clients): sends 0 and merges nothing.
  HlcExchange NONE =
      new HlcExchange() {
        @Override
        public long hlc() {
          return 0;
        }

        @Override
        public boolean merge(long hlc) {
          return true;
        }
      };

  /// Returns the reading to send, 0 for none.
  long hlc();

  /// Merges a received reading; false if it is too far ahead and must not be acted upon.
  boolean merge(long hlc);

  /// Returns an exchange that uses a process's clock.
  static HlcExchange of(HlcClock clock) {
    return new HlcExchange() {
      @Override
      public long hlc() {
        return clock.peek();
      }

      @Override
      public boolean merge(long hlc) {
        return clock.merge(hlc);
      }
    };
  }
}
