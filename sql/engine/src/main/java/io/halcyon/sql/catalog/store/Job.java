package io.halcyon.sql.catalog.store;

import com.fasterxml.jackson.annotation.JsonInclude;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Randomness;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DatabaseDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SubscriptionDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableMove;
import io.halcyon.sql.catalog.Tenants;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.FixedIdentity;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SessionServices;
import io.halcyon.sql.context.SessionlessServices;
import io.halcyon.sql.context.StartTimes;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.settings.ReadOnlySettings;
import io.halcyon.sql.text.PosixZone;
import io.halcyon.sql.text.scalar.Calendar;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/// A job: the statement, the session that submitted it, and its state (docs/adr/0050). It is an
/// online schema change unless it has a subscription or a task. Immutable.
///
/// @param table the name of the table whose rows the job processes
/// @param reach null in jobs that earlier versions stored
/// @param owner the only owner that may continue or end the job; each takeover uses a new id
/// @param resumed the number of takeovers
/// @param end null until the job has ended
/// @param subscription the id of the subscription that the job runs; 0 for a schema change
/// @param move null unless the job spreads a table by itself; its statement is then only shown
/// @param task null for a schema change or a subscription, whose records the previous release reads
public record Job(
    int id,
    String statement,
    String table,
    @Nullable InvolvedTables reach,
    Submitter asker,
    State state,
    long owner,
    int resumed,
    @Nullable End end,
    @JsonInclude(JsonInclude.Include.NON_DEFAULT) int subscription,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable TableMove move,
    @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JobTask task) {
  /// Returns a job that has no owner yet.
  public static Job ofSchemaChange(
      int id,
      String statement,
      String table,
      InvolvedTables reach,
      Submitter submitter,
      @Nullable TableMove move) {
    return new Job(
        id, statement, table, reach, submitter, State.RUNNING, 0, 0, null, 0, move, null);
  }

  /// Returns a job that has no owner yet.
  static Job ofSubscription(int id, SubscriptionDescriptor subscription, Submitter submitter) {
    String statement = "SUBSCRIPTION " + QuotedName.of(subscription.name());
    return new Job(
        id,
        statement,
        "",
        null,
        submitter,
        State.RUNNING,
        0,
        0,
        null,
        subscription.id(),
        null,
        null);
  }

  /// Returns a job that has no owner yet.
  public static Job ofTask(int id, String statement, Submitter submitter, JobTask task) {
    return new Job(id, statement, "", null, submitter, State.RUNNING, 0, 0, null, 0, null, task);
  }

  /// Returns the name of the job's kind.
  public String kind() {
    if (task != null) {
      return task.kind();
    }
    return subscription == 0 ? "schema change" : JobKind.SUBSCRIPTION.name();
  }

  /// Returns the id of the role to which the job belongs; 0 if it is unknown, or there is none.
  public int role() {
    return task == null ? asker.role() : task.role();
  }

  /// Returns the error with which the job ends once it has cleaned up; null unless it is canceling
  /// or failing.
  public @Nullable StoredError stopping() {
    return task == null ? null : task.stopping();
  }

  /// The state of a job.
  public enum State {
    RUNNING,
    /// The job processes no new rows, but keeps the processed rows up to date.
    PAUSED,
    /// The job cleans up, and then is canceled. Only a job with a task has this state or the next.
    CANCELING,
    /// The job cleans up, and then has failed.
    FAILING,
    SUCCEEDED,
    FAILED,
    CANCELED
  }

  /// The ids of the tables that the job involves, as of its submission.
  ///
  /// @param read the tables whose rows the job depends on, including `changed`
  public record InvolvedTables(int changed, Set<Integer> read) {
    public InvolvedTables {
      read = Set.copyOf(read);
    }
  }

  /// The session state that the meaning of the statement depends on.
  ///
  /// @param role the id of the user's role, which a later role of that name does not have; 0 if it
  ///   has none, if a release before 0.6.0 has stored the job, or if only its task has the id
  /// @param micros `now()`, in microseconds since 2000-01-01 UTC
  /// @param settings the settings by their lower-case names
  public record Submitter(
      String user,
      @JsonInclude(JsonInclude.Include.NON_DEFAULT) int role,
      boolean authenticated,
      String database,
      int databaseId,
      List<String> searchPath,
      String zone,
      SessionContext.DateOrder dateOrder,
      int extraFloatDigits,
      long micros,
      Map<String, String> settings) {

    public Submitter {
      // Jobs that were stored before multiple databases existed have no database id.
      databaseId = databaseId == 0 ? DatabaseDescriptor.FIRST_ID : databaseId;
      searchPath = List.copyOf(searchPath);
      settings = Map.copyOf(settings);
    }

    public static Submitter of(SessionContext session, CatalogSnapshot catalog, int databaseId) {
      Map<String, String> settings = new HashMap<>();
      session
          .services()
          .settings()
          .list()
          .forEach(each -> settings.put(each.name().toLowerCase(Locale.ROOT), each.value()));
      return new Submitter(
          session.user(),
          Tenants.of(catalog, databaseId, session.user()).role(),
          session.services().identity().authenticated(),
          session.database(),
          databaseId,
          session.searchPath(),
          session.zone().getId(),
          session.dateOrder(),
          session.extraFloatDigits(),
          session.transactionMicros(),
          settings);
    }

    /// Returns the tenant to which the job's work is charged.
    public Tenant tenant(CatalogSnapshot catalog) {
      return role == 0 ? Tenants.of(catalog, databaseId, user) : new Tenant(databaseId, role);
    }

    /// Keeps a job from running with the privileges that its user's name has come to mean.
    ///
    /// @throws SqlError 42704 if the role has been dropped
    public void requireRoleIn(CatalogSnapshot catalog) {
      if (role != 0 && catalog.find(role) == null) {
        throw new SqlError(
            SqlState.UNDEFINED_OBJECT, "the job's role \"%s\" has been dropped".formatted(user));
      }
    }

    /// Returns a table's owner with default settings, for a job that no session has asked for.
    ///
    /// @param catalog as the table's database sees it
    /// @param millis the time, in milliseconds since 1970
    public static Submitter ofOwner(TableDescriptor table, CatalogSnapshot catalog, long millis) {
      RoleDescriptor owner = catalog.owner(table.id());
      return withDefaults(owner.name(), owner.id(), catalog.database(), millis);
    }

    /// Like {@link #ofOwner}, for any role, and a job with a task.
    public static Submitter ofRole(String role, DatabaseDescriptor database, long millis) {
      return withDefaults(role, 0, database, millis);
    }

    private static Submitter withDefaults(
        String user, int role, DatabaseDescriptor database, long millis) {
      return new Submitter(
          user,
          role,
          true,
          database.name(),
          database.id(),
          List.of(),
          "UTC",
          SessionContext.DateOrder.MDY,
          1,
          1_000 * (millis - 1_000 * Calendar.EPOCH_SECONDS),
          Map.of());
    }

    /// Returns an equivalent session context.
    public SessionContext session() {
      ReadOnlySettings submitted = name -> settings.get(name.toLowerCase(Locale.ROOT));
      // The job's SQL passed the version check when it was submitted.
      SessionServices services =
          new SessionlessServices(
              new FixedIdentity(authenticated, AuditAndQuotaHook.NONE), submitted);
      return new SessionContext(
          PosixZone.ofId(zone),
          new StartTimes.Fixed(micros, micros),
          dateOrder,
          extraFloatDigits,
          user,
          database,
          searchPath,
          Randomness.unseeded(),
          services);
    }
  }

  /// The outcome of a job.
  ///
  /// @param timestamp the HLC timestamp at which the job ended
  /// @param rows the number of rows processed
  /// @param problem null if the job succeeded
  /// @param drawn the last value of each sequence that the job has used, in the order of the draws
  /// @param progress the last progress of a job with a task
  public record End(
      long timestamp,
      long rows,
      @Nullable StoredError problem,
      @JsonInclude(JsonInclude.Include.NON_EMPTY) List<DrawnValue> drawn,
      @JsonInclude(JsonInclude.Include.NON_NULL) @Nullable JobProgress progress) {
    public End {
      // The field is absent if there are none.
      drawn = drawn == null ? List.of() : List.copyOf(drawn);
    }
  }

  /// The stored form of an error.
  public record StoredError(
      String sqlState,
      String message,
      @Nullable String detail,
      @Nullable String hint,
      SqlError.@Nullable Subject subject) {

    public static StoredError of(SqlError error) {
      return new StoredError(
          error.sqlState(), error.message(), error.detail(), error.hint(), error.subject());
    }

    public SqlError error() {
      SqlError error = new SqlError(sqlState, message).withDetail(detail);
      error = hint == null ? error : error.withHint(hint);
      return subject == null ? error : error.about(subject);
    }
  }

  /// Returns whether this job has to wait for another, because the commit of either would force the
  /// other to restart. It does not wait for a paused job, or for an automatic move.
  public boolean mustWaitFor(Job other) {
    InvolvedTables theirs = other.reach;
    return other.id < id
        && other.state == State.RUNNING
        && other.move == null
        && reach != null
        && theirs != null
        && (reach.read().contains(theirs.changed()) || theirs.read().contains(reach.changed()));
  }

  public Job withState(State newState) {
    return with(newState, owner, resumed, end, task);
  }

  public Job takenOverBy(long newOwner) {
    return with(state, newOwner, owner == 0 ? 0 : resumed + 1, end, task);
  }

  /// Returns a job with a task in the state in which it cleans up. The first error stays.
  public Job stoppingWith(SqlError problem) {
    if (stopping() != null) {
      return this;
    }
    JobTask stopped = Objects.requireNonNull(task).stoppingWith(StoredError.of(problem));
    return with(isCancel(problem) ? State.CANCELING : State.FAILING, owner, resumed, end, stopped);
  }

  Job ended(End how) {
    StoredError problem = how.problem();
    State last = State.SUCCEEDED;
    if (problem != null) {
      last = isCancel(problem.error()) ? State.CANCELED : State.FAILED;
    }
    return with(last, owner, resumed, how, task == null ? null : task.stoppingWith(null));
  }

  private static boolean isCancel(SqlError problem) {
    return problem.sqlState().equals(SqlState.QUERY_CANCELED);
  }

  private Job with(
      State newState, long newOwner, int takeovers, @Nullable End how, @Nullable JobTask newTask) {
    return new Job(
        id,
        statement,
        table,
        reach,
        asker,
        newState,
        newOwner,
        takeovers,
        how,
        subscription,
        move,
        newTask);
  }
}
