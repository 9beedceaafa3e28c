package io.halcyon.client;

import io.halcyon.core.failure.Failure;

/// Told what a watch sees, on a thread of its own: it may block, and then the watch waits.
@FunctionalInterface
public interface WatchListener {
  void changed(WatchBatch batch);

  /// The watch has ended: the point to resume from was collected, the request is wrong, [#changed]
  /// has thrown, or the client was closed. Called at most once, and not for [Watch#close].
  default void failed(Failure failure) {}
}
