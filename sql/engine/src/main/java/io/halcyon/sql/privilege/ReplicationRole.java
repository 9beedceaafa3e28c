package io.halcyon.sql.privilege;

import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import org.jspecify.annotations.Nullable;

/// The setting `session_replication_role`: what a session writes as a `replica` is not checked
/// against foreign keys, and they take no actions. Only a superuser may say so. Stateless.
public final class ReplicationRole {
  public static final String SETTING = "session_replication_role";

  private ReplicationRole() {}

  /// Returns whether a setting and its value make a session a replica.
  public static boolean isReplica(String name, @Nullable String value) {
    return SETTING.equalsIgnoreCase(name) && "replica".equalsIgnoreCase(value);
  }

  /// Returns whether a session writes as a replica. Its right is looked at here, too: it may have
  /// said so when it connected, or have lost the right since.
  ///
  /// @throws SqlError 42501 if it wants to, and may not
  public static boolean isReplica(SessionContext session) {
    boolean replica = isReplica(SETTING, session.services().setting(SETTING));
    if (replica) {
      require(session.services().superuser());
    }
    return replica;
  }

  /// @throws SqlError 42501 unless the user is a superuser
  public static void require(boolean superuser) {
    if (!superuser) {
      throw new SqlError(
          SqlState.INSUFFICIENT_PRIVILEGE,
          "permission denied to set parameter \"%s\"".formatted(SETTING));
    }
  }
}
