package io.halcyon.sql.auth.privilege;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import org.jspecify.annotations.Nullable;

/// The setting `session_replication_role`. With `replica`, foreign keys are not checked for the
/// session's writes and their referential actions do not run. Only a superuser may set that value.
/// Stateless.
public final class ReplicationRole {
  public static final String SETTING = "session_replication_role";

  private ReplicationRole() {}

  /// Returns whether a setting and its value make a session a replica.
  public static boolean isReplica(String name, @Nullable String value) {
    return SETTING.equalsIgnoreCase(name) && "replica".equalsIgnoreCase(value);
  }

  /// Returns whether a session writes as a replica. The privilege is rechecked here, because the
  /// value may come from a connection parameter, or the user may have lost the privilege since.
  ///
  /// @throws SqlError 42501 if the value is `replica` and the user is not a superuser
  public static boolean isReplica(SessionContext session) {
    boolean replica = isReplica(SETTING, session.services().settings().find(SETTING));
    if (replica) {
      require(session.services().privileges().superuser());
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
