package io.halcyon.sql.context;

import io.halcyon.sql.error.SqlError;
import java.util.List;

/// A session's side of `LISTEN` and `NOTIFY`.
public interface NotificationChannels {
  /// Notifies the listeners of a channel when the transaction commits.
  ///
  /// @param processId that of the sending session
  void addNotification(int processId, String channel, String payload);

  /// Returns the channels that the session listens to.
  List<String> channels();

  /// Returns how full the queue of the session's notifications is, from 0 to 1.
  double usage();

  /// Listens to nothing, and refuses to notify.
  NotificationChannels NONE =
      new NotificationChannels() {
        @Override
        public void addNotification(int processId, String channel, String payload) {
          throw SqlError.unsupported("a notification outside of a session");
        }

        @Override
        public List<String> channels() {
          return List.of();
        }

        @Override
        public double usage() {
          return 0;
        }
      };
}
