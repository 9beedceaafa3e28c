package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.auth.check.SchemaUsageChecker;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.StorageLocation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.storage.Storage;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// One DDL statement's changes to its transaction's catalog. It stores descriptors, allocates their
/// ids, and collects what the statement must finish before it ends: cascading effects and table
/// rewrites. It knows no kind of statement. Owned by the session's thread.
public final class CatalogEditor {

  private final DdlTransaction transaction;

  private final SessionContext session;

  private final Storage storage;

  private final IntSupplier counterIds;
  private final Consumer<Statement> subcommands;

  private final CascadeEffects cascadeEffects = new CascadeEffects(this);

  private final Map<Integer, TableRewritePlan> plans = new LinkedHashMap<>();

  // The owner of new objects, if the statement names one.
  private @Nullable RoleDescriptor newObjectOwner;

  /// @param counterIds allocates the storage ids of new sequence counters
  /// @param subcommands executes a {@linkplain #runSubcommand subcommand}
  public CatalogEditor(
      DdlTransaction transaction,
      SessionContext session,
      Storage storage,
      IntSupplier counterIds,
      Consumer<Statement> subcommands) {
    this.transaction = transaction;
    this.session = session;
    this.storage = storage;
    this.counterIds = counterIds;
    this.subcommands = subcommands;
  }

  /// Returns an editor for a statement that runs outside the dispatcher and implies no other.
  public static CatalogEditor withoutSubcommands(
      DdlTransaction transaction, SessionContext session, Storage storage) {
    return new CatalogEditor(
        transaction,
        session,
        storage,
        () -> StorageIdAllocator.allocateForSequence(storage, transaction.snapshot().database()),
        subcommand -> {
          throw new IllegalStateException("unexpected subcommand: " + subcommand);
        });
  }

  public DdlTransaction transaction() {
    return transaction;
  }

  public SessionContext session() {
    return session;
  }

  public Storage storage() {
    return storage;
  }

  public CatalogSnapshot snapshot() {
    return transaction.snapshot();
  }

  public CatalogView view() {
    return transaction
        .view(session)
        .trusting(PrivilegeChecker.nameTrust(snapshot(), session))
        .reportingTo(new SchemaUsageChecker(snapshot(), this::privilegeChecker));
  }

  public MessageNames names() {
    return new MessageNames(view());
  }

  public PrivilegeChecker privilegeChecker() {
    return PrivilegeChecker.of(snapshot(), session);
  }

  public CascadeEffects cascadeEffects() {
    return cascadeEffects;
  }

  /// Sends a notice to the client.
  public void notice(String message) {
    session.services().notices().send(new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
  }

  /// Throws `problem`, unless the statement has `IF [NOT] EXISTS`. In that case sends a notice that
  /// the object is skipped.
  public void skipOrThrow(boolean allowed, SqlError problem) {
    if (!allowed) {
      throw problem;
    }
    SkipNotices.skip(problem, session);
  }

  /// Allocates the id of a new object.
  public int newId() {
    return transaction.ids().take(1);
  }

  /// Returns the sequence with a newly allocated counter. The sequence id cannot identify the
  /// counter: a job runs its statement twice, and a rolled-back restart must leave the old counter
  /// untouched.
  ///
  /// @param first the first value; null for the start value
  public SequenceDescriptor withNewCounter(SequenceDescriptor sequence, @Nullable Long first) {
    return sequence.restarted(counterIds.getAsInt(), first);
  }

  /// Allocates a new storage id for a table.
  public int newStorageId(TableDescriptor table) {
    return newStorageId(table, table.location());
  }

  /// Allocates a new storage id for a table in the given location.
  public int newStorageId(TableDescriptor table, StorageLocation location) {
    if (table.temporary()) {
      return transaction.temporary().nextNumber();
    }
    if (location.colocated()) {
      return transaction.ids().takeColocated(location);
    }
    return location.pinned()
        ? StorageIdAllocator.allocatePinned(storage, location.group())
        : newId();
  }

  /// Returns the statement's plan for a table's rows. The first call must precede any change to the
  /// table.
  public TableRewritePlan rewritePlanFor(TableDescriptor table) {
    return plans.computeIfAbsent(table.id(), id -> new TableRewritePlan(transaction.layout(id)));
  }

  /// Stores a changed object, raising the version of a table. The rest of the statement sees the
  /// change.
  public void put(Descriptor object) {
    transaction.edit().put(object instanceof TableDescriptor table ? table.next() : object);
    transaction.catalogChanged();
  }

  /// Returns the rewrite plans of the tables that still exist.
  public List<TableRewritePlan> rewritePlans() {
    return plans.values().stream()
        .filter(plan -> snapshot().find(plan.before().id()) != null)
        .toList();
  }

  /// Sets the owner of the objects that the statement creates; null for the session's role.
  public void setNewObjectOwner(@Nullable RoleDescriptor owner) {
    newObjectOwner = owner;
  }

  public @Nullable RoleDescriptor newObjectOwner() {
    return newObjectOwner;
  }

  /// Executes a statement that is implied by the current one, such as the `DROP COLUMN` of a
  /// cascade. Its changes are checked with those of the current statement.
  public void runSubcommand(Statement statement) {
    subcommands.accept(statement);
  }
}
