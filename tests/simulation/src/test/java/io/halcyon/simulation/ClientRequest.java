package io.halcyon.simulation;

import io.halcyon.simulation.DataReplica.Version;
import io.halcyon.simulation.LogEntry.Outcome;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/// One attempt of a client's operation, as it arrives at a node.
///
/// @param id the request id, which all attempts of an operation share
/// @param expected the expected value of a compare-and-set
/// @param reply receives the outcome, or null for a refusal, which means that this attempt never
///   takes effect
record ClientRequest(
    long id, Kind kind, String key, long value, long expected, Consumer<@Nullable Outcome> reply) {
  /// The type of operation.
  enum Kind {
    GET,
    PUT,
    CAS,
    INCREMENT
  }

  void refuse() {
    reply.accept(null);
  }

  /// Returns the value that a successful write stores, given the previous version.
  long result(Version before) {
    return kind == Kind.INCREMENT ? before.value() + 1 : value;
  }
}
