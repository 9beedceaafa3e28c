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
import io.halcyon.sql.function.CatalogInquiry;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Bytes;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// What functions ask of the session they are called in. Owned by the session's thread.
public interface SessionServices {
  /// For what runs in no session.
  SessionServices NONE = new SessionServices() {};

  /// Returns whether the session's user has proved who he is.
  default boolean authenticated() {
    return false;
  }

  /// Returns on whose behalf the statement runs; null without a session.
  default @Nullable Acting acting() {
    return null;
  }

  /// Does a part of the statement with a role's rights.
  ///
  /// @param own the statement's context, which stays if there is no session: no function runs then
  default <R> R runAs(String role, SessionContext own, Function<SessionContext, R> work) {
    return work.apply(own);
  }

  /// Runs a role's code with its rights, and undoes what that sets.
  ///
  /// @param own the statement's context, which stays if there is no session: no function runs then
  default <R> R confinedTo(String role, SessionContext own, Function<SessionContext, R> work) {
    return work.apply(own);
  }

  /// Returns whether the session's user may do everything.
  default boolean superuser() {
    return false;
  }

  /// Returns who is told what the session's user does with tables.
  default Oversight oversight() {
    return Oversight.NONE;
  }

  /// Tells the client something that is no error, if the statement succeeds.
  default void notice(SqlError notice) {}

  /// Requires that a name may be qualified with a schema, if there is such a schema.
  ///
  /// @throws SqlError 42501 if the session's user lacks `USAGE` on it
  default void requireUsage(String schema, SessionContext session) {}

  /// Returns `xmin` or `xmax` of a row, given its stored value.
  default long rowVersion(long table, Bytes stored, boolean xmax) {
    throw SqlError.unsupported("a system column outside of a session");
  }

  /// Takes the next values of a sequence, one at least.
  default long[] nextValues(long sequence, int count) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns the value of a sequence that the session took last.
  default long currentValue(long sequence) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns the value that the session took last of any sequence.
  default long lastValue() {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Sets a sequence.
  ///
  /// @param called whether the value counts as given
  default void setValue(long sequence, long value, boolean called) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Where a sequence stands.
  ///
  /// @param called whether `last` has been given; else it is the next
  record SequencePosition(long last, boolean called) {}

  /// Sets the position of a sequence as it is about to be put into the catalog.
  default void placeSequence(SequenceDescriptor sequence, SequencePosition position) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns where a sequence stands, whatever the user's rights.
  default SequencePosition sequencePosition(long sequence) {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Returns the OID of a relation by its name as text, perhaps with a schema; null if there is
  /// none.
  default @Nullable Long relation(String name) {
    throw SqlError.unsupported("a name of type regclass");
  }

  /// Returns whether a schema of the path is there and may be used; without a catalog any is.
  default boolean searches(String name) {
    return true;
  }

  /// Returns the name of a relation; null if there is none.
  default @Nullable String relationName(long oid) {
    return null;
  }

  /// Returns whether a relation is found by its bare name; null if there is none of that OID.
  default @Nullable Boolean visible(long oid) {
    return null;
  }

  /// Returns the statement that makes an index; null if there is none.
  ///
  /// @param part which of its columns alone, counted from 1; 0 for the statement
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

  /// Returns whether a column, by its number, can be given values.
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

  /// Returns the predicate that a partition's rows meet; null if there is none.
  default @Nullable String partitionConstraint(long oid, SessionContext reader) {
    return null;
  }

  /// Returns the statement that would make a trigger; null if there is none.
  ///
  /// @param brief whether the schema of its table is left out if the search path has it
  default @Nullable String triggerDefinition(long oid, boolean brief) {
    return null;
  }

  /// Returns the result of a function that reads the system catalogs; a list for a set.
  default @Nullable Object inquire(
      CatalogInquiry inquiry, List<Object> arguments, SessionContext session) {
    throw SqlError.unsupported("a catalog function outside of a session");
  }

  /// Returns whether policies decide which rows a table has for the session's user.
  default boolean underPolicies(long table, SessionContext session) {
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

  /// Takes an advisory lock.
  ///
  /// @param wait whether to wait until it is free
  /// @return whether it is taken
  default boolean lock(AdvisoryLock lock, boolean wait) {
    throw SqlError.unsupported("a lock outside of a session");
  }

  /// Releases an advisory lock once; returns whether the session had it.
  default boolean unlock(AdvisoryLock lock) {
    throw SqlError.unsupported("a lock outside of a session");
  }

  /// Forgets what `currval` and `lastval` would answer.
  default void forgetSequenceValues() {
    throw SqlError.unsupported("a sequence outside of a session");
  }

  /// Releases all advisory locks that are not the transaction's.
  default void unlockAll() {
    throw SqlError.unsupported("a lock outside of a session");
  }

  /// Notifies all who listen to a channel, when the transaction commits.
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

  /// Compares an index with its table, as they are committed.
  ///
  /// @throws SqlError XX002 if they differ
  default void checkIndex(long oid) {
    throw SqlError.unsupported("checking an index outside of a session");
  }

  /// Returns the time, in microseconds since 2000-01-01 UTC.
  default long nowMicros() {
    throw SqlError.unsupported("the time of day outside of a session");
  }

  /// Returns the packed timestamp at which the transaction reads, and keeps it for that.
  default long snapshot() {
    throw SqlError.unsupported("a snapshot outside of a session");
  }

  /// What of a relation is measured.
  enum Measured {
    ITSELF,
    INDEXES,
    BOTH
  }

  /// Returns about how many bytes a relation takes; null if that is not known, or there is none.
  default @Nullable Long bytesOf(long relation, Measured what) {
    return null;
  }

  /// Returns about how many bytes the tables of a database take; null if none has that OID.
  ///
  /// @param which its name or OID
  default @Nullable Long databaseBytes(Object which) {
    throw SqlError.unsupported("the size of the database outside of a session");
  }

  /// Returns what was found when a table was last analyzed, whatever the user's rights; null if
  /// nothing is known.
  default @Nullable TableStatistics statistics(long table) {
    return null;
  }

  /// Waits, unless the statement is cancelled.
  default void sleep(double seconds) {
    throw SqlError.unsupported("sleeping outside of a session");
  }

  /// A setting, as `pg_settings` has it.
  ///
  /// @param initial what the session began with
  /// @param fixed whether it cannot be changed
  /// @param source null if its values tell where it comes from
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

  /// Returns the value of a variable of the `DO` that the statement is in, or of a field of one;
  /// null if there is none of that name.
  ///
  /// @param required whether the name can mean nothing else: then a missing field is an error
  default @Nullable BoundExpression variable(List<String> name, boolean required, Position at) {
    return null;
  }

  /// Returns whether a name that is both a {@link #variable} and a column means the variable.
  default boolean variablesHideColumns() {
    return false;
  }

  /// Returns a transition table of the trigger that the statement is in; null if it has none of
  /// that name.
  default BoundQuery.@Nullable Given transitionTable(String name) {
    return null;
  }

  /// Calls a function that a user has made, within the statement under way.
  ///
  /// @param types of the arguments
  /// @param firing null unless a trigger calls it
  /// @return its value; a `Row` for several columns; for a set a list, with an array for several
  ///   columns; for a trigger the values of the row to go on with, or null
  default @Nullable Object call(
      int function, List<SqlType> types, @Nullable Object[] arguments, @Nullable Firing firing) {
    throw SqlError.unsupported("a user's function outside of a session");
  }

  /// Returns the context in which a table's checks, indexes and generated columns call users'
  /// functions: they come to the same there, whoever asks and when.
  default SessionContext sealed(TableDescriptor table) {
    throw SqlError.unsupported("a user's function outside of a session");
  }

  /// Runs the body of a function that is {@linkplain #call called}.
  default @Nullable Object run(
      Routine routine, @Nullable Object[] arguments, @Nullable Firing firing) {
    throw SqlError.unsupported("a user's function outside of a session");
  }

  /// Returns a user's function as SQL; null if there is none of that OID.
  default @Nullable RoutineText routineText(long oid) {
    return null;
  }

  /// Returns the name of an extension's object, with the schema if needed; null without a catalog.
  default @Nullable String extensionObjectName(Extension extension, String name) {
    return null;
  }

  /// Returns how many triggers are running, one within the other.
  default int triggerDepth() {
    return 0;
  }

  /// Returns the catalog as the last statement saw it; null if there is none.
  default @Nullable CatalogView seen() {
    return null;
  }

  /// A cursor, as `pg_cursors` has it.
  ///
  /// @param micros when it was declared, since 2000-01-01 UTC
  record NamedCursor(String name, String text, long micros, boolean holds, boolean scrolls) {}

  /// Returns the cursors that the session has declared.
  default List<NamedCursor> cursors() {
    return List.of();
  }

  /// A prepared statement, as `pg_prepared_statements` has it.
  ///
  /// @param micros when it was prepared, since 2000-01-01 UTC
  /// @param fromSql whether by `PREPARE`, rather than by a protocol
  record NamedStatement(
      String name, String text, long micros, List<SqlType> parameters, boolean fromSql) {}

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

  /// Returns whether a type is found by its bare name; null if there is none of that OID.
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

  /// Changes a setting, and returns what it is now.
  ///
  /// @param value null for what it was when the session began
  /// @param local whether only until the transaction ends
  default String set(String name, @Nullable String value, boolean local) {
    throw SqlError.unsupported("a setting outside of a session");
  }

  /// Returns the comment on an object; null if there is none.
  ///
  /// @param catalog name of the system table that it is in
  /// @param part number of a column; 0 for the object
  default @Nullable String comment(long oid, String catalog, int part) {
    return null;
  }

  /// Returns the sessions of the cluster, whatever the user's rights.
  default Sessions sessions() {
    return Sessions.NONE;
  }

  /// Requires that the user may cancel or end a session of `owner`.
  default void requireSignal(int processId, String owner, SessionContext session) {
    throw SqlError.unsupported("a signal outside of a session");
  }

  /// Returns the sessions that one waits for, as it was when the statement first asked about any.
  default List<Integer> blockers(int processId) {
    return List.of();
  }

  /// Returns the locks of all routers, as they were when the statement first asked.
  default ClusterLocks clusterLocks() {
    return sessions().locks();
  }

  /// Returns the number that a client needs to cancel what the session does.
  default int processId() {
    return 0;
  }

  /// Returns the function or procedure whose body the statement is in; null if there is none.
  default @Nullable FunctionDescriptor runningFunction() {
    return null;
  }
}
