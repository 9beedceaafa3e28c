package io.halcyon.sql.context;

import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.error.SqlError;

/// The sequences, and the values that a session has obtained from them.
public interface SequenceAccess {
  /// The state of a sequence.
  ///
  /// @param called whether `last` has been returned; otherwise it is the next value
  record SequencePosition(long last, boolean called) {}

  /// Allocates the next values of a sequence, at least one.
  ///
  /// @param inDefault whether the call is part of a column's default, here and below
  long[] nextValues(long sequence, int count, boolean inDefault);

  /// Returns the value that the session last obtained from a sequence (`currval`).
  long currentValue(long sequence, boolean inDefault);

  /// Returns the value that the session last obtained from any sequence (`lastval`).
  long lastValue(boolean inDefault);

  /// Sets a sequence (`setval`).
  ///
  /// @param called whether the value counts as already returned
  void setValue(long sequence, long value, boolean called);

  /// Returns the state of a sequence, without checking privileges.
  SequencePosition position(long sequence);

  /// Sets the position of a sequence that is about to be added to the catalog.
  void place(SequenceDescriptor sequence, SequencePosition position);

  /// Discards the values that `currval` and `lastval` would return.
  void forgetValues();

  /// Refuses every call.
  SequenceAccess NONE =
      new SequenceAccess() {
        @Override
        public long[] nextValues(long sequence, int count, boolean inDefault) {
          throw SqlError.unsupported("a sequence outside of a session");
        }

        @Override
        public long currentValue(long sequence, boolean inDefault) {
          throw SqlError.unsupported("a sequence outside of a session");
        }

        @Override
        public long lastValue(boolean inDefault) {
          throw SqlError.unsupported("a sequence outside of a session");
        }

        @Override
        public void setValue(long sequence, long value, boolean called) {
          throw SqlError.unsupported("a sequence outside of a session");
        }

        @Override
        public SequencePosition position(long sequence) {
          throw SqlError.unsupported("a sequence outside of a session");
        }

        @Override
        public void place(SequenceDescriptor sequence, SequencePosition position) {
          throw SqlError.unsupported("a sequence outside of a session");
        }

        @Override
        public void forgetValues() {
          throw SqlError.unsupported("a sequence outside of a session");
        }
      };
}
