package io.halcyon.rpc.trace;

import org.jspecify.annotations.Nullable;

/// Holds the span of the request that a blocking thread serves, so that the SQL engine need not
/// pass it as an argument.
public final class CurrentSpan {
  private static final ThreadLocal<@Nullable TraceSpan> OF_THREAD = new ThreadLocal<>();

  private CurrentSpan() {}

  public static TraceSpan get() {
    TraceSpan span = OF_THREAD.get();
    return span == null ? TraceSpan.NONE : span;
  }

  public static void set(TraceSpan span) {
    OF_THREAD.set(span);
  }
}
