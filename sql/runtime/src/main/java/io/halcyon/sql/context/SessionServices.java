package io.halcyon.sql.context;

import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.TableStatistics;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.CatalogFunction;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import io.halcyon.sql.value.Lsn;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// The services that a session provides to the functions called in it. Owned by the session's
/// thread.
public interface SessionServices {
  /// The services of code that runs outside a session.
  SessionServices NONE = new SessionServices() {};

  /// Returns whether the session's user has authenticated.
  default boolean authenticated() {
    return false;
  }

  /// Returns the identities with which the statement runs; null without a session.
  default @Nullable SecurityContext securityContext() {
    return null;
  }

  /// Runs a part of the statement with a role's privileges.
  ///
  /// @param context the statement's context, used unchanged without a session, where no
  ///   user-defined function can run
  default <R> R runAs(String role, SessionContext context, Function<SessionContext, R> work) {
    return work.apply(context);
  }

  /// Runs a role's code with that role's privileges, and reverts the settings that the code
  /// changes.
  ///
  /// @param context the statement's context, used unchanged without a session, where no
  ///   user-defined function can run
  default <R> R confinedTo(String role, SessionContext context, Function<SessionContext, R> work) {
    return work.apply(context);
  }

  /// Returns whether the session's user is a superuser.
  default boolean superuser() {
    return false;
  }

  /// Returns whether the session's user may call a built-in function that `PUBLIC` may not.
  default boolean mayExecute(String builtIn) {
    return superuser();
  }

  /// Returns the hook that observes the user's table accesses.
  default AuditAndQuotaHook auditHook() {
    return AuditAndQuotaHook.NONE;
  }

  /// Returns the source of the values that a replay of the statement must receive again.
  default RecordedInputs inputs() {
    return RecordedInputs.NONE;
  }

  /// Sends a notice to the client, if the statement succeeds.
  default void notice(SqlError notice) {}

  /// Resets the error counts of a subscription, or with null those of all.
  default void resetSubscriptionStatistics(@Nullable Long oid) {
    throw SqlError.unsupported("pg_stat_reset_subscription_stats here");
  }

  /// Sends an `INFO` message to the client, if the statement succeeds.
  default void info(String message) {}

  /// @throws SqlError 55000 if the cluster version is lower
  default void requireClusterVersion(int version) {}

  /// Returns the holder of the current transaction's id.
  default TransactionId transactionIdHolder() {
    throw SqlError.unsupported("a transaction ID outside of a session");
  }

  /// Returns the id of the current transaction.
  ///
  /// @param always whether a transaction that has neither an id nor writes gets one, instead of
  ///   null
  default @Nullable Long transactionId(boolean always) {
    throw SqlError.unsupported("a transaction ID outside of a session");
  }

  /// Checks that the user may qualify a name with a schema, if that schema exists.
  ///
  /// @throws SqlError 42501 if the session's user lacks `USAGE` on it
  default void requireUsage(String schema, SessionContext session) {}

  /// Returns `xmin` or `xmax` of a row, given its stored value.
  default long rowVersion(long table, Bytes stored, boolean xmax) {
    throw SqlError.unsupported("a system column outside of a session");
  }

  /// Returns the hash by which a `ctid` tells a row from others that have had its key.
  default long rowDigest(long table, Bytes stored) {
    throw SqlError.unsupported("a system column outside of a session");
  }

  /// Allocates the next values of a sequence, at least one.
  default long[] nextValues(long sequence, int count) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns the value that the session last obtained from a sequence (`currval`).
  default long currentValue(long sequence) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns the value that the session last obtained from any sequence (`lastval`).
  default long lastValue() {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Sets a sequence (`setval`).
  ///
  /// @param called whether the value counts as already returned
  default void setValue(long sequence, long value, boolean called) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// The state of a sequence.
  ///
  /// @param called whether `last` has been returned; otherwise it is the next value
  record SequencePosition(long last, boolean called) {}

  /// Sets the position of a sequence that is about to be added to the catalog.
  default void placeSequence(SequenceDescriptor sequence, SequencePosition position) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns the state of a sequence, without checking privileges.
  default SequencePosition sequencePosition(long sequence) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns the OID of the relation with an optionally qualified name, or null.
  default @Nullable Long relation(String name) {
    throw SqlError.unsupported("a name of type regclass");
  }

  /// Returns whether a schema on the search path exists and may be used; always true without a
  /// catalog.
  default boolean searches(String name) {
    return true;
  }

  /// Returns the name of a relation; null if there is none.
  default @Nullable String relationName(long oid) {
    return null;
  }

  /// Returns whether a relation is found by its unqualified name; null for an unknown OID.
  default @Nullable Boolean visible(long oid) {
    return null;
  }

  /// Returns the `CREATE INDEX` statement of an index; null for an unknown OID.
  ///
  /// @param part the single column to return, counted from 1; 0 for the whole statement
  default @Nullable String indexDefinition(long oid, int part) {
    return null;
  }

  /// Returns a constraint as SQL; null if there is none.
  default @Nullable String constraintDefinition(long oid) {
    return null;
  }

  /// Returns the query of a view as SQL; null if there is none.
  default @Nullable String viewDefinition(long oid, SessionContext session) {
    return null;
  }

  /// Returns which commands can change a relation, as `pg_relation_is_updatable` does.
  default int updatable(long oid, boolean byTriggers, SessionContext session) {
    return 0;
  }

  /// Returns whether the column with this number is updatable.
  default boolean updatable(long oid, int column, boolean byTriggers, SessionContext session) {
    return false;
  }

  /// Returns the name of a role; null if there is none of that OID.
  default @Nullable String roleName(long oid, SessionContext session) {
    return null;
  }

  /// Returns the OID of a role by its name as text; null if there is none.
  default @Nullable Long role(String name, SessionContext session) {
    return null;
  }

  /// Returns whether a column of an index, counted from 1, is `asc`, `nulls_first` and so on; null
  /// if there is no such column or property.
  default @Nullable Boolean indexProperty(long oid, int part, String property) {
    return null;
  }

  /// Returns a table's `PARTITION BY`; null if it has none.
  default @Nullable String partitionKey(long oid, SessionContext reader) {
    return null;
  }

  /// Returns the predicate that a partition's rows satisfy; null if there is none.
  default @Nullable String partitionConstraint(long oid, SessionContext reader) {
    return null;
  }

  /// Returns the `CREATE TRIGGER` statement of a trigger; null for an unknown OID.
  ///
  /// @param brief whether the table's schema is omitted if it is on the search path
  default @Nullable String triggerDefinition(long oid, boolean brief) {
    return null;
  }

  /// Returns the result of a function that reads the system catalogs; a list for a set.
  default @Nullable Object callCatalogFunction(
      CatalogFunction catalogFunction, List<Object> arguments, SessionContext session) {
    throw SqlError.unsupported("a catalog function outside of a session");
  }

  /// Returns whether row-level security applies to a table for the session's user.
  default boolean isRowSecurityActive(long table, SessionContext session) {
    return false;
  }

  /// Returns a setting's value as text; null if there is none of that name.
  default @Nullable String setting(String name) {
    return null;
  }

  /// Returns a value of a setting as `SHOW` writes it.
  default String shownSetting(String name, String value) {
    throw SqlError.unsupported("a setting outside of a session");
  }

  /// Acquires an advisory lock.
  ///
  /// @param wait whether to wait until the lock is free
  /// @return whether the lock was acquired
  default boolean lock(AdvisoryLock lock, boolean wait) {
    throw SqlError.unsupported("a lock outside of a session");
  }

  /// Releases an advisory lock once; returns whether the session held it.
  default boolean unlock(AdvisoryLock lock) {
    throw SqlError.unsupported("a lock outside of a session");
  }

  /// Discards the values that `currval` and `lastval` would return.
  default void forgetSequenceValues() {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Releases all session-level advisory locks.
  default void unlockAll() {
    throw SqlError.unsupported("a lock outside of a session");
  }

  /// Notifies the listeners of a channel when the transaction commits.
  default void notifyChannel(String channel, String payload) {
    throw SqlError.unsupported("a notification outside of a session");
  }

  /// Returns the channels that the session listens to.
  default List<String> listeningChannels() {
    return List.of();
  }

  /// Returns how full the queue of the session's notifications is, from 0 to 1.
  default double notificationQueueUsage() {
    return 0;
  }

  /// Compares the committed contents of an index with those of its table.
  ///
  /// @throws SqlError XX002 if they differ
  default void checkIndex(long oid) {
    throw SqlError.unsupported("checking an index outside of a session");
  }

  /// Returns the time, in microseconds since 2000-01-01 UTC. A replay gets the same answer.
  default long nowMicros() {
    throw SqlError.unsupported("the time of day outside of a session");
  }

  /// Like {@link #nowMicros}, for a reading that must not be older than any row that the
  /// transaction reads. A replay reads the clock again.
  default long clockTimestamp() {
    return nowMicros();
  }

  /// Returns the transaction's packed read timestamp, and pins the transaction to it.
  default long snapshot() {
    throw SqlError.unsupported("a snapshot outside of a session");
  }

  /// Which part of a relation is measured.
  enum Measured {
    ITSELF,
    INDEXES,
    BOTH
  }

  /// Returns the approximate size of a relation in bytes; null if the size or the relation is
  /// unknown.
  default @Nullable Long bytesOf(long relation, Measured what) {
    return null;
  }

  /// Returns the approximate size of a database's tables in bytes; null for an unknown OID.
  ///
  /// @param which the database's name or OID
  default @Nullable Long databaseBytes(Object which) {
    throw SqlError.unsupported("the size of the database outside of a session");
  }

  /// Returns the statistics from a table's last analysis, without checking privileges; null if
  /// there are none.
  default @Nullable TableStatistics statistics(long table) {
    return null;
  }

  /// Waits, unless the statement is cancelled.
  default void sleep(double seconds) {
    throw SqlError.unsupported("sleeping outside of a session");
  }

  /// A row of `pg_settings`.
  ///
  /// @param initial the value at the start of the session
  /// @param fixed whether the setting is read-only
  /// @param source null if the source can be derived from the values
  record Setting(
      String name, String value, String initial, boolean fixed, @Nullable String source) {}

  /// Waits for all routers to apply `ALTER SYSTEM`; returns whether they have confirmed it.
  default boolean reloadSettings() {
    throw SqlError.unsupported("a setting outside of a session");
  }

  /// Returns all settings.
  default List<Setting> settings() {
    return List.of();
  }

  /// Returns the value of a variable of the enclosing PL/pgSQL block, or of one of its fields; null
  /// if there is none with this name.
  ///
  /// @param required whether the name must be a variable, so that a missing field is an error
  default @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    return null;
  }

  /// Returns whether a {@link #variable} takes precedence over a column of the same name.
  default boolean variablesHideColumns() {
    return false;
  }

  /// Returns the enclosing trigger's transition table with this name, or null.
  default BoundQuery.@Nullable TransitionTable transitionTable(String name) {
    return null;
  }

  /// Calls a user-defined function within the current statement.
  ///
  /// @param types the argument types
  /// @param triggerContext null unless a trigger calls it
  /// @return its value; a `Row` for several columns; for a set a list, with an array for several
  ///   columns; for a trigger the values of the row to continue with, or null
  default @Nullable Object call(
      int function,
      List<SqlType> types,
      @Nullable Object[] arguments,
      @Nullable TriggerContext triggerContext) {
    throw SqlError.unsupported("a user's function outside of a session");
  }

  /// Returns the context in which a table's checks, indexes and generated columns call user-defined
  /// functions. There the results do not depend on the user or the time.
  default SessionContext sealed(TableDescriptor table) {
    throw SqlError.unsupported("a user's function outside of a session");
  }

  /// Returns whether a user-defined cast that was chosen at run time applies. None does where
  /// user-defined functions cannot run, as in change feeds.
  ///
  /// @throws SqlError 42501 if the running function must not use it
  default boolean appliesCast(int cast, SessionContext session) {
    return false;
  }

  /// Runs the body of a function that is {@linkplain #call called}.
  default @Nullable Object run(
      Routine routine, @Nullable Object[] arguments, @Nullable TriggerContext triggerContext) {
    throw SqlError.unsupported("a user's function outside of a session");
  }

  /// Returns a user-defined function as SQL; null for an unknown OID.
  default @Nullable RoutineText routineText(long oid) {
    return null;
  }

  /// Returns the name of an extension's object, with the schema if needed; null without a catalog.
  default @Nullable String extensionObjectName(Extension extension, String name) {
    return null;
  }

  /// Returns the nesting depth of the running triggers.
  default int triggerDepth() {
    return 0;
  }

  /// Returns the name of the schema that holds an extension's objects.
  default String extensionSchema(Extension extension) {
    return "pg_catalog";
  }

  /// Returns the catalog as the last statement saw it; null if there is none.
  default @Nullable CatalogView lastCatalogView() {
    return null;
  }

  /// A row of `pg_cursors`.
  ///
  /// @param micros when the cursor was declared, since 2000-01-01 UTC
  record NamedCursor(String name, String text, long micros, boolean holds, boolean scrolls) {}

  /// Returns the cursors that the session has declared.
  default List<NamedCursor> cursors() {
    return List.of();
  }

  /// A row of `pg_prepared_statements`.
  ///
  /// @param micros when the statement was prepared, since 2000-01-01 UTC
  /// @param fromSql whether it was prepared by `PREPARE`, rather than by a protocol message
  record NamedStatement(
      String name,
      String text,
      long micros,
      List<SqlType> parameters,
      boolean fromSql,
      long genericPlans,
      long customPlans) {
    public NamedStatement(
        String name, String text, long micros, List<SqlType> parameters, boolean fromSql) {
      this(name, text, micros, parameters, fromSql, 0, 0);
    }

    /// Returns a copy with the numbers of executions by kind of plan.
    public NamedStatement executed(long generic, long custom) {
      return new NamedStatement(name, text, micros, parameters, fromSql, generic, custom);
    }
  }

  /// Returns the statements that the session has prepared under a name.
  default List<NamedStatement> preparedStatements() {
    return List.of();
  }

  /// Returns a type that is not built in; null if there is none of that OID.
  default @Nullable SqlType findType(int oid) {
    return null;
  }

  /// Returns the name of a type as SQL, with a schema if it needs one; null if there is none of
  /// that OID.
  default @Nullable String typeName(long oid, int modifier) {
    SqlType type = Types.find((int) oid);
    return type == null ? null : TypeNames.display(type, modifier);
  }

  /// Returns the OID of a type by its name as SQL; null if there is none.
  default @Nullable Long type(String name) {
    return null;
  }

  /// Returns whether a type is found by its unqualified name; null for an unknown OID.
  default @Nullable Boolean typeVisible(long oid) {
    return Types.find((int) oid) == null ? null : true;
  }

  /// Returns the OID of a schema by its name as text; null if there is none.
  default @Nullable Long schema(String name) {
    return null;
  }

  /// Returns the name of a schema; null if there is none.
  default @Nullable String schemaName(long oid) {
    return null;
  }

  /// Changes a setting and returns its new value.
  ///
  /// @param value null for the value at the start of the session
  /// @param local whether the change lasts only until the transaction ends
  default String set(String name, @Nullable String value, boolean local) {
    throw SqlError.unsupported("a setting outside of a session");
  }

  /// Returns the comment on an object; null if there is none.
  ///
  /// @param catalog the name of the system table that lists the object
  /// @param part a column number; 0 for the object itself
  default @Nullable String comment(long oid, String catalog, int part) {
    return null;
  }

  /// Implements `pg_logical_emit_message`.
  default Lsn emitMessage(boolean transactional, String prefix, Bytes content) {
    throw SqlError.unsupported("a logical decoding message outside of a transaction");
  }

  /// Returns a position above all acknowledged commits, whatever the transaction's snapshot.
  default Lsn currentLsn() {
    return sessions().replicationSlots().current();
  }

  /// Returns the sessions of the cluster, without checking privileges.
  default Sessions sessions() {
    return Sessions.NONE;
  }

  /// Checks that the user may cancel or terminate a session of `owner`.
  default void requireSignal(int processId, String owner, SessionContext session) {
    throw SqlError.unsupported("a signal outside of a session");
  }

  /// Returns the sessions that block a session, as of the statement's first call of this method.
  default List<Integer> blockers(int processId) {
    return List.of();
  }

  /// Returns the locks of all routers, as of the statement's first call of this method.
  default ClusterLocks clusterLocks() {
    return sessions().locks();
  }

  /// Returns the process id that a client needs to cancel the session's statement.
  default int processId() {
    return 0;
  }

  /// Returns the function or procedure whose body contains the statement; null if there is none.
  default @Nullable FunctionDescriptor runningFunction() {
    return null;
  }
}
