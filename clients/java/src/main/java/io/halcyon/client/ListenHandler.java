package io.halcyon.client;

/// Receives the events of [AsyncSqlClient#listen] on a dedicated thread. It may block, which makes
/// notifications queue at the router.
@FunctionalInterface
public interface ListenHandler {
  void received(ListenEvent event);

  /// Called at most once, when listening has ended, unless its owner has closed it.
  ///
  /// @param cause what [SqlListener#next] would throw, or what [#received] has thrown
  default void failed(Throwable cause) {}
}
