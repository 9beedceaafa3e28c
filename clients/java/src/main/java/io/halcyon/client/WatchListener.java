package io.halcyon.client;

import io.halcyon.core.failure.Failure;

/// Receives the changes of a watch on a dedicated thread. A listener may block, which applies
/// backpressure to the watch.
@FunctionalInterface
public interface WatchListener {
  void changed(WatchBatch batch);

  /// Called when the watch fails: its history was garbage collected, the request is invalid,
  /// [#changed] threw, or the client was closed. Called at most once, and not after [Watch#close].
  default void failed(Failure failure) {}
}
