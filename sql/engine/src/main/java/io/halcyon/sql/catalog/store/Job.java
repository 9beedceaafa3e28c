package io.halcyon.sql.catalog.store;

import io.halcyon.core.runtime.Randomness;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.settings.SettingValues;
import io.halcyon.sql.text.PosixZone;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A change of the schema that goes through many rows: the statement, who has asked for it, and
/// what has become of it (docs/adr/0050). Immutable.
///
/// @param table the name of the one whose rows it is about
/// @param reach null in what earlier versions have stored
/// @param owner who alone may carry it on or end it; each who takes it over is another
/// @param resumed how often it was taken over
/// @param end null until it has ended
public record Job(
    int id,
    String statement,
    String table,
    @Nullable Reach reach,
    Asker asker,
    State state,
    long owner,
    int resumed,
    @Nullable End end) {

  /// How it stands.
  public enum State {
    RUNNING,
    /// It takes no more rows, but keeps those that it has up to date.
    PAUSED,
    SUCCEEDED,
    FAILED,
    CANCELED
  }

  /// The tables that it is about, by id, as they were when it was asked for.
  ///
  /// @param read whose rows count, `changed` among them
  public record Reach(int changed, Set<Integer> read) {
    public Reach {
      read = Set.copyOf(read);
    }
  }

  /// All of a session that the meaning of a statement depends on.
  ///
  /// @param micros `now()`, in microseconds since 2000-01-01 UTC
  /// @param settings by their names in small letters
  public record Asker(
      String user,
      boolean authenticated,
      String database,
      int databaseId,
      List<String> searchPath,
      String zone,
      SessionContext.DateOrder dateOrder,
      int extraFloatDigits,
      long micros,
      Map<String, String> settings) {

    public Asker {
      // Jobs that were stored before there were databases name none.
      databaseId = databaseId == 0 ? DatabaseDescriptor.FIRST_ID : databaseId;
      searchPath = List.copyOf(searchPath);
      settings = Map.copyOf(settings);
    }

    public static Asker of(SessionContext session, int databaseId) {
      Map<String, String> settings = new HashMap<>();
      session
          .services()
          .settings()
          .forEach(each -> settings.put(each.name().toLowerCase(Locale.ROOT), each.value()));
      return new Asker(
          session.user(),
          session.services().authenticated(),
          session.database(),
          databaseId,
          session.searchPath(),
          session.zone().getId(),
          session.dateOrder(),
          session.extraFloatDigits(),
          session.transactionMicros(),
          settings);
    }

    /// Returns a session that is alike.
    public SessionContext session() {
      SessionServices services =
          new SessionServices() {
            @Override
            public boolean authenticated() {
              return authenticated;
            }

            @Override
            public @Nullable String setting(String name) {
              return settings.get(name.toLowerCase(Locale.ROOT));
            }

            @Override
            public String shownSetting(String name, String value) {
              return SettingValues.shown(name, value);
            }
          };
      return new SessionContext(
          PosixZone.ofId(zone),
          micros,
          micros,
          dateOrder,
          extraFloatDigits,
          user,
          database,
          searchPath,
          Randomness.unseeded(),
          services);
    }
  }

  /// How it has ended.
  ///
  /// @param timestamp of the database
  /// @param rows how many it has gone through
  /// @param problem null if it has succeeded
  public record End(long timestamp, long rows, @Nullable Problem problem) {}

  /// An error, as it is stored.
  public record Problem(
      String sqlState,
      String message,
      @Nullable String detail,
      @Nullable String hint,
      SqlError.@Nullable Subject subject) {

    public static Problem of(SqlError error) {
      return new Problem(
          error.sqlState(), error.message(), error.detail(), error.hint(), error.subject());
    }

    public SqlError error() {
      SqlError error = new SqlError(sqlState, message).withDetail(detail);
      error = hint == null ? error : error.withHint(hint);
      return subject == null ? error : error.about(subject);
    }
  }

  /// Returns whether it is to let another one end first, because the end of either would make the
  /// other begin anew. It does not wait for one that is paused.
  public boolean comesAfter(Job other) {
    Reach theirs = other.reach;
    return other.id < id
        && other.state == State.RUNNING
        && reach != null
        && theirs != null
        && (reach.read().contains(theirs.changed()) || theirs.read().contains(reach.changed()));
  }

  public Job in(State newState) {
    return new Job(id, statement, table, reach, asker, newState, owner, resumed, end);
  }

  public Job takenOverBy(long newOwner) {
    return new Job(id, statement, table, reach, asker, state, newOwner, resumed + 1, end);
  }

  /// @param problem null if it has succeeded
  Job ended(long timestamp, long rows, @Nullable SqlError problem) {
    State last = State.SUCCEEDED;
    if (problem != null) {
      last = problem.sqlState().equals(SqlState.QUERY_CANCELED) ? State.CANCELED : State.FAILED;
    }
    End how = new End(timestamp, rows, problem == null ? null : Problem.of(problem));
    return new Job(id, statement, table, reach, asker, last, owner, resumed, how);
  }
}
