package io.halcyon.sql.kernel;

import io.halcyon.sql.context.SessionContext;
import org.jspecify.annotations.Nullable;

/// The implementation of a function for one row's values. Stateless and thread-safe.
@FunctionalInterface
public interface RowFunction {
  @Nullable Object apply(@Nullable Object[] arguments, SessionContext session);

  /// A function whose implementation depends on its argument types.
  @FunctionalInterface
  interface Typed {
    /// Returns the implementation for a call with these types.
    RowFunction of(CallTypes types);
  }

  /// A function of one non-null argument.
  @FunctionalInterface
  interface One<A> {
    @Nullable Object apply(A a);
  }

  /// A function of two non-null arguments.
  @FunctionalInterface
  interface Two<A, B> {
    @Nullable Object apply(A a, B b);
  }

  /// A function of three non-null arguments.
  @FunctionalInterface
  interface Three<A, B, C> {
    @Nullable Object apply(A a, B b, C c);
  }

  /// A function of four non-null arguments.
  @FunctionalInterface
  interface Four<A, B, C, D> {
    @Nullable Object apply(A a, B b, C c, D d);
  }

  /// A set-returning function.
  @FunctionalInterface
  interface Rows {
    /// Returns the rows. A row of several columns is an `Object[]`.
    Iterable<? extends @Nullable Object> apply(
        @Nullable Object[] arguments, SessionContext session);
  }
}
