package io.halcyon.sql.auth.audit;

import io.halcyon.core.failure.Failure;
import io.halcyon.core.failure.HalcyonException;
import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.SessionStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.audit.AuditAttempt;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.auth.audit.Command.Policy;
import io.halcyon.sql.auth.check.RelationAccess;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.SecurityContext;
import io.halcyon.sql.context.StatementAudit;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.reference.TextPrinter;
import io.halcyon.sql.settings.AuditSettings;
import io.halcyon.sql.settings.AuditSettings.LogClass;
import io.halcyon.sql.settings.ParsedSettings;
import io.halcyon.sql.settings.Settings;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Writes the audit records of one session's SQL (docs/reference/audit-records.md). Owned by the
/// session's thread.
///
/// Every statement runs {@linkplain #within within} a frame. If it is audited, its attempt is
/// recorded before it takes effect. Its outcome is recorded when the frame ends with an error, and
/// otherwise when its transaction or savepoint ends. A retry or replay may do something else than
/// the attempt before, so it has records of its own.
public final class SessionAudit implements StatementAudit {
  private @Nullable Session session;
  private final PendingOutcomes pending = new PendingOutcomes();
  private @Nullable Frame frame;
  private int retries;

  // The settings from which `requested` was parsed.
  private @Nullable ParsedSettings parsed;
  private AuditSettings requested = AuditSettings.OFF;

  // The message of a refusal that is recorded and still propagating.
  private @Nullable String refusal;

  private record Session(
      AuditAndQuotaHook hook, Settings settings, Supplier<@Nullable Routine> routine) {}

  /// A running statement, or an audited call of a function.
  private static final class Frame {
    final @Nullable Frame outer;
    final @Nullable Statement statement;
    @Nullable Started started;

    Frame(@Nullable Frame outer, @Nullable Statement statement) {
      this.outer = outer;
      this.statement = statement;
    }
  }

  /// A recorded attempt, and what has become known about it since.
  private static final class Started {
    final AuditEvent event;
    final AuditAttempt attempt;
    final Set<String> objects = new LinkedHashSet<>();
    final Map<String, String> late = new TreeMap<>();
    boolean transactional;

    Started(AuditEvent event, AuditAttempt attempt, boolean transactional) {
      this.event = event;
      this.attempt = attempt;
      this.transactional = transactional;
    }
  }

  /// Starts recording. Called before the first statement.
  ///
  /// @param routine returns the running function, if any
  public void attach(
      AuditAndQuotaHook hook, Settings settings, Supplier<@Nullable Routine> routine) {
    session = hook.equals(AuditAndQuotaHook.NONE) ? null : new Session(hook, settings, routine);
  }

  private Session session() {
    return Objects.requireNonNull(session);
  }

  /// Returns whether `pgaudit.log` or `pgaudit.role` asks for records.
  @SuppressWarnings("ReferenceEquality") // any change of a setting replaces the instance
  public boolean isRequested() {
    if (session == null) {
      return false;
    }
    if (session.settings.parsed() != parsed) {
      parsed = session.settings.parsed();
      requested = AuditSettings.of(session.settings::find);
    }
    return requested != AuditSettings.OFF;
  }

  /// Binds or runs a statement in a frame. The work calls {@link #begin} before it takes effect.
  ///
  /// @param statement null for the call of a function
  public <T> T within(@Nullable Statement statement, Supplier<T> work) {
    Frame own = new Frame(frame, statement);
    frame = own;
    try {
      T result = work.get();
      if (own.started != null) {
        succeed(own.started);
        own.started = null;
      }
      return result;
    } catch (SqlError e) {
      onError(e);
      fail(own, e);
      throw e;
    } finally {
      frame = own.outer;
      if (own.started != null) {
        // A failure of storage or a bug has ended it. Only a commit can have applied DDL.
        own.started.attempt.end(
            own.started.transactional ? AuditOutcome.ROLLED_BACK : AuditOutcome.UNKNOWN);
      }
    }
  }

  /// Runs a statement that the session executes itself, such as `SET`.
  public void runUtility(Statement statement, Runnable work) {
    var _ =
        within(
            statement,
            () -> {
              // The engine begins a CALL, when it evaluates the arguments.
              if (!(statement instanceof RoutineStatement.CallProcedure)) {
                begin(null, false);
              }
              work.run();
              return true;
            });
  }

  /// Records the innermost statement, if it is of a kind that is audited.
  ///
  /// @param view resolves its names
  /// @param administers whether it changes the catalog, even if it looks like DML
  public void begin(@Nullable CatalogView view, boolean administers) {
    if (session == null || frame == null || frame.statement == null) {
      return;
    }
    Statement statement = named(frame.statement);
    Commands commands = new Commands(session.settings, view);
    Command command = commands.of(statement);
    Policy policy =
        administers && command.policy() == Policy.ACCESSES
            ? Policy.TRANSACTIONAL
            : command.policy();
    if (policy.isAlways()) {
      AuditEvent event = StatementDetails.addedTo(event(command), statement, commands);
      start(event.with("statement", AuditText.of(statement)), policy == Policy.TRANSACTIONAL);
    } else if (policy.requestedBy != null && asksFor(policy.requestedBy)) {
      record(List.of(event(command).with("type", "session")), statement);
    }
  }

  /// Replaces the ids in a statement of the running function's bound body with names.
  private Statement named(Statement statement) {
    Routine routine = statement.at().stored() ? session().routine.get() : null;
    if (routine == null) {
      return statement;
    }
    TextPrinter printer = TextPrinter.withSchemas(routine.catalog());
    return Parser.stored(printer.statement(statement, routine.descriptor()));
  }

  private boolean asksFor(LogClass wanted) {
    return isRequested() && requested.classes().contains(wanted);
  }

  private static AuditEvent event(Command command) {
    return AuditEvent.of(command.auditClass(), command.tag(), AuditText.bounded(command.object()));
  }

  private void start(AuditEvent event, boolean transactional) {
    AuditAndQuotaHook hook = session().hook;
    if (transactional) {
      pending.reserve(
          () -> hook.attempt(inSession(AuditEvent.of(AuditClass.MISC, "LONG TRANSACTION", ""))));
    }
    Objects.requireNonNull(frame).started =
        new Started(event, hook.attempt(inSession(event)), transactional);
  }

  /// Adds the current role, the running function and the number of the retry.
  private AuditEvent inSession(AuditEvent event) {
    SecurityContext identities = session().settings.parsed().securityContext();
    Routine routine = session().routine.get();
    AuditEvent all =
        event.as(identities.user().equals(identities.login()) ? "" : identities.user());
    if (routine != null) {
      all = all.with("routine", routine.descriptor().name());
    }
    return retries == 0 ? all : all.with("retry", Integer.toString(retries));
  }

  private void succeed(Started started) {
    if (!started.objects.isEmpty()) {
      started.late.put("objects", StatementDetails.joined(started.objects));
    }
    if (started.transactional) {
      long chars = started.event.object().length() + chars(started.event.details());
      pending.add(started.attempt, started.late, chars + chars(started.late));
    } else {
      started.attempt.end(
          new AuditOutcome(AuditOutcome.Kind.SUCCEEDED, SqlState.SUCCESSFUL_COMPLETION),
          started.late);
    }
  }

  private static long chars(Map<String, String> details) {
    return details.values().stream().mapToLong(String::length).sum();
  }

  private static void fail(Frame failed, SqlError error) {
    Started started = failed.started;
    if (started == null) {
      return;
    }
    failed.started = null;
    AuditOutcome outcome = AuditOutcome.ofSqlState(error.sqlState());
    if (error.isRaised() && outcome.kind() == AuditOutcome.Kind.UNKNOWN) {
      // A function may raise any SQLSTATE.
      outcome = new AuditOutcome(AuditOutcome.Kind.FAILED, error.sqlState());
    } else if (!started.transactional && mayHaveActed(failed, error)) {
      outcome = new AuditOutcome(AuditOutcome.Kind.UNKNOWN, error.sqlState());
    } else if (isRefusal(error) && !error.isRaised()) {
      started.late.put("reason", error.message());
    }
    started.attempt.end(outcome, started.late);
  }

  /// Another router continues a job after a shutdown. A function may be cancelled while it waits
  /// for what it has done.
  private static boolean mayHaveActed(Frame failed, SqlError error) {
    return error.sqlState().equals(SqlState.ADMIN_SHUTDOWN)
        || (failed.statement == null && error.sqlState().equals(SqlState.QUERY_CANCELED));
  }

  private static boolean isRefusal(SqlError error) {
    return error.sqlState().equals(SqlState.INSUFFICIENT_PRIVILEGE);
  }

  /// Records a refusal once, where it is first seen, unless it is the outcome of an attempt. The
  /// engine's own messages name only objects; that of a `RAISE` may hold anything.
  public void onError(SqlError error) {
    if (session == null || !isRefusal(error) || error.message().equals(refusal)) {
      return;
    }
    refusal = error.message();
    if (frame != null && frame.started != null) {
      return;
    }
    Statement shown = frame == null ? null : shownStatement(frame);
    Statement statement = shown == null ? null : named(shown);
    AuditEvent event =
        statement == null
            ? AuditEvent.of(AuditClass.MISC, "STATEMENT", "")
            : event(new Commands(session.settings, null).of(statement))
                .with("statement", AuditText.of(statement));
    session.hook.refused(
        inSession(
            event.with("reason", error.isRaised() ? "raised by a function" : error.message())),
        AuditOutcome.ofSqlState(error.sqlState()));
  }

  /// Called when an error has reached the client, so that an equal one is a new refusal.
  public void onErrorReported() {
    refusal = null;
  }

  /// The session runs `COPY TO` as a query.
  private @Nullable Statement shownStatement(Frame running) {
    return running.outer != null
            && running.outer.statement instanceof DataStatement.Copy copy
            && session().routine.get() == null
        ? copy
        : running.statement;
  }

  /// Records the reads and writes of the innermost statement. Call it only if {@link #isRequested}.
  ///
  /// @param evenWithout whether a query without relations counts as a read
  public void onAccesses(
      CatalogSnapshot catalog,
      List<RelationAccess> accesses,
      boolean returnsRows,
      boolean evenWithout) {
    AccessEvents events = new AccessEvents(requested, catalog);
    accesses.forEach(events::add);
    Statement statement = frame == null ? null : shownStatement(frame);
    if (statement != null && (evenWithout || !events.isEmpty())) {
      String tag = new Commands(session().settings, null).of(statement).tag();
      record(events.events(tag, returnsRows), statement);
    }
  }

  @Override
  public void onWrite(
      CatalogSnapshot catalog, TableDescriptor table, Privilege privilege, List<Integer> columns) {
    if (CronCalls.holdsSchedules(table, catalog)) {
      onWriteOfSchedules();
    }
    if (!isRequested()) {
      return;
    }
    AccessEvents events = new AccessEvents(requested, catalog);
    events.add(table, privilege, columns);
    // No referential action inserts.
    boolean copy = privilege == Privilege.INSERT;
    List<AuditEvent> chosen = events.events(copy ? "COPY" : privilege.name(), false);
    record(
        copy ? chosen : Lists.map(chosen, each -> each.with("cause", "foreign key")),
        frame == null ? null : frame.statement);
  }

  private void record(List<AuditEvent> events, @Nullable Statement statement) {
    String text =
        events.isEmpty() || statement == null || !requested.statement()
            ? null
            : AuditText.of(named(statement));
    for (AuditEvent event : events) {
      session().hook.record(inSession(text == null ? event : event.with("statement", text)));
    }
  }

  /// Runs the call of a user-defined function.
  public @Nullable Object call(
      FunctionDescriptor function,
      @Nullable Object[] arguments,
      CatalogSnapshot catalog,
      Supplier<@Nullable Object> body) {
    if (asksFor(LogClass.FUNCTION)) {
      String name =
          QuotedName.joined(List.of(catalog.schemaName(function.schema()), function.name()));
      record(
          List.of(AuditEvent.of(AuditClass.FUNCTION, "EXECUTE", name).with("type", "session")),
          null);
    }
    if (session == null || !CronCalls.changesSchedules(function, catalog)) {
      return body.get();
    }
    return within(
            null,
            () -> {
              start(CronCalls.event(function, arguments), true);
              return Optional.ofNullable(body.get());
            })
        .orElse(null);
  }

  /// Records that the innermost statement writes the table of schedules, unless it has a record
  /// already, or an audited function of `pg_cron` runs it.
  public void onWriteOfSchedules() {
    if (session == null || frame == null || frame.statement == null || frame.started != null) {
      return;
    }
    for (Frame each = frame.outer; each != null; each = each.outer) {
      if (each.statement == null) {
        return;
      }
    }
    Statement statement = named(frame.statement);
    String tag = new Commands(session.settings, null).of(statement).tag();
    start(
        AuditEvent.of(AuditClass.WRITE, tag, "cron.job").with("statement", AuditText.of(statement)),
        true);
  }

  @Override
  public <T> T perform(AuditEvent event, Supplier<T> action) {
    if (session == null) {
      return action.get();
    }
    return within(
        null,
        () -> {
          start(event, false);
          T result = action.get();
          if (result instanceof Optional<?> value && value.orElse(null) instanceof Boolean done) {
            detail("result", done.toString());
          }
          return result;
        });
  }

  @Override
  public <T> T set(String name, @Nullable String value, boolean local, Supplier<T> action) {
    return within(
        new SessionStatement.Set(
            new Position(0),
            local ? SessionStatement.Scope.LOCAL : SessionStatement.Scope.DEFAULT,
            name,
            value == null ? List.of() : List.of(new Option.Text(value))),
        () -> {
          begin(null, false);
          return action.get();
        });
  }

  private @Nullable Started started() {
    return frame == null ? null : frame.started;
  }

  @Override
  public void onCatalogChange(CatalogSnapshot before, CatalogSnapshot after) {
    Started started = started();
    if (started != null) {
      started.objects.addAll(StatementDetails.changedObjects(before, after));
    }
  }

  @Override
  public void detail(String name, String value) {
    Started started = started();
    if (started != null) {
      started.late.put(name, value);
    }
  }

  /// Called when the innermost statement has left its transaction for a job, which commits by
  /// itself.
  public void onJob() {
    Started started = started();
    if (started != null) {
      started.transactional = false;
    }
  }

  public void savepoint(String name) {
    pending.savepoint(name);
  }

  public void release(String name) {
    pending.release(name);
  }

  public void rollbackTo(String name) {
    refusal = null;
    pending.rollbackTo(name);
  }

  /// Runs the commit in storage, and returns its result. After a definite failure the statements
  /// stay pending, until the transaction is restarted or ended.
  public long commit(LongSupplier commit) {
    boolean known = false;
    try {
      long result = commit.getAsLong();
      known = true;
      pending.end(AuditOutcome.SUCCEEDED, Map.of());
      return result;
    } catch (HalcyonException e) {
      known = !(e.failure() instanceof Failure.Ambiguous);
      throw e;
    } catch (SqlError e) {
      known = !e.sqlState().equals(SqlState.STATEMENT_COMPLETION_UNKNOWN);
      throw e;
    } finally {
      if (!known) {
        pending.end(AuditOutcome.UNKNOWN, Map.of());
      }
    }
  }

  /// Called when the transaction is rolled back in order to run again.
  public void onRestart() {
    refusal = null;
    retries++;
    pending.end(AuditOutcome.ROLLED_BACK, Map.of("cause", "retry"));
  }

  /// Called when the transaction ends. What it has not committed is rolled back.
  public void onTransactionEnd() {
    retries = 0;
    pending.end(AuditOutcome.ROLLED_BACK, Map.of());
  }
}
