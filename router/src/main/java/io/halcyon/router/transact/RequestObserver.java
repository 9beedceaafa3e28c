package io.halcyon.router.transact;

import io.halcyon.txn.participant.Request;
import io.halcyon.txn.participant.Response;
import java.util.function.Consumer;

/// Sees the requests that SQL sessions send to shards, so that tests can count them. Called by many
/// threads.
@FunctionalInterface
public interface RequestObserver {
  RequestObserver NONE = _ -> _ -> {};

  /// Takes a request that is about to be sent.
  ///
  /// @return takes its response when the sender turns to it, which is after all requests of the
  ///   same round were sent
  Consumer<Response> sent(Request request);
}
