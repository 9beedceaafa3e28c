package io.halcyon.client;

import io.halcyon.client.rpc.UnaryMethod;
import java.util.function.Function;

/// A request outside the pipeline, and how to read its response.
record UnaryCall<Q, R, T>(UnaryMethod<Q, R> method, Q request, Kind kind, Function<R, T> decoder) {
  enum Kind {
    READ,
    /// A program that writes, without options.
    PROGRAM,
    /// A write whose `WrongValue` is its recorded outcome, and so holds for all attempts.
    WRITE,
    /// A `WRITE` whose cost grows with the data, so one attempt may use the whole timeout.
    BULK_WRITE
  }
}
