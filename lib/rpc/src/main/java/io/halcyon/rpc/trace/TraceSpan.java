package io.halcyon.rpc.trace;

import io.halcyon.core.failure.Failure;

/// A timed step of a request. The defaults are those of a request that is not traced, and allocate
/// nothing. Names and attributes must hold no keys, values, constants or error messages.
/// Thread-safe.
public interface TraceSpan {
  TraceSpan NONE = new TraceSpan() {};

  /// Returns whether the request is traced.
  default boolean sampled() {
    return false;
  }

  /// Starts the span of a request to another process.
  default TraceSpan call(String name) {
    return this;
  }

  /// Records a child span that has already ended. Its start is clamped to this span's start.
  default TraceSpan past(String name, long agoNanos, long durationNanos) {
    return this;
  }

  default void set(String attribute, String value) {}

  default void set(String attribute, long value) {}

  /// Marks the span as failed.
  ///
  /// @param type a code from a closed set, such as an SQLSTATE
  default void fail(String type) {}

  /// Marks the span as failed with the kind of a failure, and ends it.
  default void end(Failure failure) {
    fail(failure.getClass().getSimpleName());
    end();
  }

  default void end() {}

  /// Returns the W3C header that makes this span a parent; empty if the request is not traced.
  default String traceparent() {
    return "";
  }
}
