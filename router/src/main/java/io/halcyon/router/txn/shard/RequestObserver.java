package io.halcyon.router.txn.shard;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import java.util.function.Consumer;

/// Observes the requests that SQL sessions send to shards, so that tests can count them. Called by
/// many threads.
@FunctionalInterface
public interface RequestObserver {
  RequestObserver NONE = _ -> _ -> {};

  /// Called with a request that is about to be sent.
  ///
  /// @return a callback for the response, called when the sender processes it, which is after all
  ///   requests of the same round were sent
  Consumer<Response> sent(Request request);
}
