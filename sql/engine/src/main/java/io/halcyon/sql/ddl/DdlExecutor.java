package io.halcyon.sql.ddl;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.Persistence;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.RoleSpec;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogVersionGate;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.SkipNotices;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.privilege.PrivilegeChecker;
import io.halcyon.sql.role.DdlPrivilegeChecker;
import io.halcyon.sql.role.Owners;
import io.halcyon.sql.role.RoleChanges;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.BackfillPlan;
import io.halcyon.sql.table.DdlTransaction;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Executes DDL statements in an ordinary transaction. Other sessions see the change when it
/// commits. After that, no transaction that used the old schema can commit.
public final class DdlExecutor {
  private final DdlTransaction transaction;
  private final SessionContext session;
  private final Storage storage;
  private final IntSupplier counterIds;
  private final List<String> cascaded = new ArrayList<>();
  private final CascadeEffects cascadeEffects = new CascadeEffects(this);
  private final Map<Integer, TableRewritePlan> plans = new LinkedHashMap<>();
  // The owner of new objects, if the statement names one.
  private @Nullable RoleDescriptor newObjectOwner;

  public DdlExecutor(DdlTransaction transaction, SessionContext session, Storage storage) {
    this(transaction, session, storage, () -> StorageIdAllocator.allocateForSequence(storage));
  }

  /// @param counterIds allocates the storage ids of new sequence counters
  public DdlExecutor(
      DdlTransaction transaction, SessionContext session, Storage storage, IntSupplier counterIds) {
    this.counterIds = counterIds;
    this.transaction = transaction;
    this.session = session;
    this.storage = storage;
  }

  DdlTransaction transaction() {
    return transaction;
  }

  SessionContext session() {
    return session;
  }

  Storage storage() {
    return storage;
  }

  CatalogSnapshot snapshot() {
    return transaction.snapshot();
  }

  CatalogView view() {
    return transaction.view(session);
  }

  PrivilegeChecker privilegeChecker() {
    return PrivilegeChecker.of(snapshot(), session);
  }

  CascadeEffects cascadeEffects() {
    return cascadeEffects;
  }

  /// Sends a notice to the client.
  void notice(String message) {
    session.services().notice(new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
  }

  /// Throws `problem`, unless the statement has `IF [NOT] EXISTS`. In that case sends a notice that
  /// the object is skipped.
  void skipOrThrow(boolean allowed, SqlError problem) {
    if (!allowed) {
      throw problem;
    }
    SkipNotices.skip(problem, session);
  }

  /// Records an object that `CASCADE` drops, for the notice to the client.
  ///
  /// @param object a description such as `view v`
  void recordCascade(String object) {
    cascaded.add("drop cascades to " + object);
  }

  private void reportCascades() {
    if (cascaded.size() == 1) {
      notice(cascaded.getFirst());
    } else if (!cascaded.isEmpty()) {
      String count = "drop cascades to %d other objects".formatted(cascaded.size());
      session
          .services()
          .notice(
              new SqlError(SqlState.SUCCESSFUL_COMPLETION, count)
                  .withDetail(String.join("\n", cascaded)));
    }
  }

  /// Allocates the id of a new object.
  int newId() {
    return transaction.ids().take(1);
  }

  /// Returns the sequence with a newly allocated counter. The sequence id cannot identify the
  /// counter: a job runs its statement twice, and a rolled-back restart must leave the old counter
  /// untouched.
  ///
  /// @param first the first value; null for the start value
  SequenceDescriptor withNewCounter(SequenceDescriptor sequence, @Nullable Long first) {
    return sequence.restarted(counterIds.getAsInt(), first);
  }

  /// Allocates a new storage id for a table.
  int newStorageId(TableDescriptor table) {
    return newStorageId(table, table.group());
  }

  /// Allocates a new storage id for a table in the given placement group.
  int newStorageId(TableDescriptor table, int group) {
    if (table.temporary()) {
      return transaction.temporary().nextNumber();
    }
    return group == 0 ? newId() : StorageIdAllocator.allocatePinned(storage, group);
  }

  /// Returns the statement's plan for a table's rows. The first call must precede any change to the
  /// table.
  TableRewritePlan rewritePlanFor(TableDescriptor table) {
    return plans.computeIfAbsent(table.id(), id -> new TableRewritePlan(transaction.layout(id)));
  }

  /// The result of a statement's catalog change.
  ///
  /// @param tag the command tag
  /// @param backfill the backfill or validation that must finish before commit; null if there is
  ///   none
  /// @param several replaces `backfill` if the statement affects several tables
  public record DdlResult(
      String tag, @Nullable BackfillPlan backfill, List<BackfillPlan> several) {}

  /// Executes a statement.
  ///
  /// @param autocommit whether it runs in autocommit mode, and so may use several transactions
  public DdlResult run(Statement statement, boolean autocommit) {
    CatalogSnapshot before = snapshot();
    String tag =
        switch (statement) {
          case RoleStatement.DropOwned owned -> new DropExecutor(this).dropOwned(owned);
          case RoleStatement role ->
              new RoleChanges(transaction, session, storage().clusterVersion()).run(role);
          case TableStatement.CreateTable create -> new CreateTableExecutor(this).create(create);
          case TableStatement.CreateIndex create ->
              new CreateIndexExecutor(this).create(create, autocommit);
          case TableStatement.AlterTable alter when alter.kind() == ObjectKind.DOMAIN ->
              new DomainDdlExecutor(this).alter(alter);
          case TableStatement.AlterTable alter
              when alter.kind() == ObjectKind.TYPE
                  && view().userType(alter.name().parts()) instanceof CompositeDescriptor type ->
              new CompositeTypeDdlExecutor(this).alter(alter, type);
          case TableStatement.AlterTable alter -> new AlterTableExecutor(this).alter(alter);
          case TableStatement.CreateView create -> new CreateViewExecutor(this).create(create);
          case TableStatement.CreateSequence create -> new SequenceDdlExecutor(this).create(create);
          case TableStatement.AlterSequence alter -> new SequenceDdlExecutor(this).alter(alter);
          case RoutineStatement.CreateFunction create ->
              new CreateFunctionExecutor(this, create).run();
          case RoutineStatement.CreateAggregate create ->
              new CreateAggregateExecutor(this, create).run();
          case RoutineStatement.AlterFunction alter -> new FunctionEditor(this).alter(alter);
          case RoutineStatement.CreateTrigger create -> new TriggerDdlExecutor(this).create(create);
          case RoutineStatement.CreatePolicy create -> new PolicyDdlExecutor(this).create(create);
          case RoutineStatement.AlterPolicy alter -> new PolicyDdlExecutor(this).alter(alter);
          case ObjectStatement.CreateDatabase create ->
              new DatabaseDdlExecutor(this).create(create, autocommit);
          case ObjectStatement.AlterDatabase alter -> new DatabaseDdlExecutor(this).alter(alter);
          case ObjectStatement.DropDatabase drop ->
              new DatabaseDdlExecutor(this).drop(drop, autocommit);
          case ObjectStatement.CreateTablespace create ->
              new TablespaceDdlExecutor(this).create(create, autocommit);
          case ObjectStatement.AlterTablespace alter ->
              new TablespaceDdlExecutor(this).alter(alter);
          case ObjectStatement.CreateSchema create -> createSchema(create);
          case ObjectStatement.CreateDomain create -> new DomainDdlExecutor(this).create(create);
          case ObjectStatement.CreateType(_, var name, ObjectStatement.CompositeType body) ->
              new CompositeTypeDdlExecutor(this).create(name, body);
          case ObjectStatement.CreateType create -> new EnumDdlExecutor(this).create(create);
          case ObjectStatement.AddEnumValue add -> new EnumDdlExecutor(this).add(add);
          case ObjectStatement.RenameEnumValue rename -> new EnumDdlExecutor(this).rename(rename);
          case ObjectStatement.CreateExtension create ->
              new ExtensionDdlExecutor(this).create(create);
          case ObjectStatement.CreateCollation create ->
              new CollationDdlExecutor(this).create(create);
          case ObjectStatement.RefreshCollation refresh ->
              new CollationDdlExecutor(this).refresh(refresh.object());
          case ObjectStatement.Drop drop -> drop(drop);
          case ObjectStatement.Rename rename -> rename(rename);
          case ObjectStatement.SetSchema move -> new Renamer(this).move(move);
          case ObjectStatement.SetOwner set -> new OwnerChanger(this).alter(set);
          case ObjectStatement.Comment comment -> comment(comment);
          case DataStatement.Truncate truncate -> new DropExecutor(this).truncate(truncate);
          case MaintenanceStatement.Vacuum vacuum -> vacuum(vacuum);
          case MaintenanceStatement.Reindex reindex ->
              new CreateIndexExecutor(this).rebuild(reindex);
          default ->
              throw SqlError.unsupported(
                  statement
                      .getClass()
                      .getSimpleName()
                      .replaceAll("(?<!^)([A-Z])", " $1")
                      .toUpperCase(java.util.Locale.ROOT));
        };
    PartitionInheritance.propagate(this, statement, before);
    PartitionRules.validate(this, before);
    plans.keySet().removeIf(id -> snapshot().find(id) == null);
    plans.values().forEach(plan -> plan.assignStorageId(this));
    transaction.tableModifier().deferredConstraints().requireUnaffected(before, snapshot(), tag);
    reportCascades();
    checkPrivilegesAndAssignOwners(statement, before);
    CatalogVersionGate.require(storage, before, snapshot());
    transaction.temporary().defined(transaction.edit().requireWithinSizeLimit());
    transaction.catalogChanged();
    List<DescriptorDiff> differences = DescriptorDiff.between(before, snapshot());
    ColumnCountLimits.validate(differences);
    UniqueNames.validate(before, snapshot(), differences);
    new DependencyValidator(this).validate(before, differences);
    List<BackfillPlan> works =
        plans.values().stream()
            .map(plan -> plan.toBackfillPlan(snapshot()))
            .filter(backfill -> !backfill.isEmpty())
            .toList();
    return plans.size() == 1 && works.size() == 1
        ? new DdlResult(tag, works.getFirst(), List.of())
        : new DdlResult(tag, null, works);
  }

  private void checkPrivilegesAndAssignOwners(Statement statement, CatalogSnapshot before) {
    // A user who may create an extension in a schema need not own the schema.
    boolean extension = statement instanceof ObjectStatement.CreateExtension;
    DdlPrivilegeChecker.checkAndAssignOwners(
        session,
        newObjectOwner,
        statement,
        before,
        transaction.edit(),
        change -> extension || cascadeEffects.covers(change));
  }

  private String drop(ObjectStatement.Drop drop) {
    return switch (drop.kind()) {
      case EXTENSION -> new ExtensionDdlExecutor(this).drop(drop);
      case TABLESPACE -> new TablespaceDdlExecutor(this).drop(drop);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> new FunctionEditor(this).drop(drop);
      case TRIGGER -> new TriggerDdlExecutor(this).drop(drop);
      case POLICY -> new PolicyDdlExecutor(this).drop(drop);
      case COLLATION -> new CollationDdlExecutor(this).drop(drop);
      default -> new DropExecutor(this).drop(drop);
    };
  }

  private String rename(ObjectStatement.Rename rename) {
    return switch (rename.object().kind()) {
      case DATABASE -> new DatabaseDdlExecutor(this).rename(rename);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE ->
          new FunctionEditor(this).move(rename.object(), null, rename.newName());
      case TRIGGER -> new TriggerDdlExecutor(this).rename(rename);
      case POLICY -> new PolicyDdlExecutor(this).rename(rename);
      case COLLATION ->
          new CollationDdlExecutor(this).move(rename.object(), null, rename.newName());
      default -> new Renamer(this).rename(rename);
    };
  }

  private String comment(ObjectStatement.Comment comment) {
    return switch (comment.target().kind()) {
      case DATABASE -> new DatabaseDdlExecutor(this).comment(comment);
      case EXTENSION -> new ExtensionDdlExecutor(this).comment(comment);
      case TABLESPACE -> new TablespaceDdlExecutor(this).comment(comment);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> new FunctionEditor(this).comment(comment);
      case TRIGGER -> new TriggerDdlExecutor(this).comment(comment);
      case POLICY -> new PolicyDdlExecutor(this).comment(comment);
      case COLLATION -> new CollationDdlExecutor(this).comment(comment);
      default -> new Renamer(this).comment(comment);
    };
  }

  /// Executes `VACUUM`. Garbage collection runs continuously, so this only checks that the tables
  /// exist.
  private String vacuum(MaintenanceStatement.Vacuum vacuum) {
    for (MaintenanceStatement.Relation relation : vacuum.relations()) {
      if (!isSystemTable(view(), relation.name())) {
        var _ = tableOrMaterializedView(relation.name());
      }
    }
    return "VACUUM";
  }

  /// Returns whether a name refers to a system table. `vacuumdb` names them all, and none needs
  /// maintenance.
  public static boolean isSystemTable(CatalogView view, QualifiedName name) {
    RelationDescriptor found = view.relation(name.parts());
    return found != null && found.kind() == RelationDescriptor.Kind.VIRTUAL;
  }

  /// Stores a changed object, raising the version of a table. The rest of the statement sees the
  /// change.
  void put(Descriptor object) {
    transaction.edit().put(object instanceof TableDescriptor table ? table.next() : object);
    transaction.catalogChanged();
  }

  /// Returns the table with the given name. Rejects a materialized view.
  TableDescriptor table(QualifiedName name) {
    TableDescriptor found = tableOrMaterializedView(name);
    if (found.materialized() != null) {
      throw notATable(name);
    }
    return found;
  }

  /// Returns the table or materialized view with the given name.
  TableDescriptor tableOrMaterializedView(QualifiedName name) {
    return tableOrMaterializedView(view(), name);
  }

  /// Returns the table or materialized view with the given name.
  public static TableDescriptor tableOrMaterializedView(CatalogView view, QualifiedName name) {
    Relation found = view.find(name.parts());
    if (found == null) {
      throw undefinedRelation(name);
    }
    if (found instanceof TableDescriptor table) {
      return table;
    }
    throw notATable(name);
  }

  private static SqlError notATable(QualifiedName name) {
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a table".formatted(name.last()), name.at());
  }

  static SqlError undefinedRelation(QualifiedName name) {
    return new SqlError(
        SqlState.UNDEFINED_TABLE,
        "relation \"%s\" does not exist".formatted(String.join(".", name.parts())),
        name.at());
  }

  /// Returns the schema for a new table, view or sequence, whose name must be unused.
  ///
  /// @return null if the name is in use and the statement has `IF NOT EXISTS`
  @Nullable SchemaDescriptor schemaForNewRelation(
      QualifiedName name, Persistence persistence, boolean ifNotExists) {
    return schemaIfNameUnused(schemaFor(name, persistence), name, ifNotExists);
  }

  /// Returns the schema for a new relation. The temporary schema is created on first use.
  SchemaDescriptor schemaFor(QualifiedName name, Persistence persistence) {
    List<String> parts = name.parts();
    String given = parts.size() > 1 ? parts.get(parts.size() - 2) : null;
    boolean named = SchemaDescriptor.TEMPORARY.name().equals(given);
    if (persistence != Persistence.TEMPORARY && !named) {
      return view().schemaForNew(parts);
    }
    if (given != null && !named) {
      throw new SqlError(
          SqlState.INVALID_TABLE_DEFINITION,
          "cannot create temporary relation in non-temporary schema",
          name.at());
    }
    privilegeChecker().require(RoleDescriptor.Privilege.TEMPORARY, snapshot().database().id());
    if (snapshot().find(SchemaDescriptor.TEMPORARY.id()) == null) {
      transaction.edit().put(SchemaDescriptor.TEMPORARY.in(snapshot().database().id()));
    }
    return SchemaDescriptor.TEMPORARY;
  }

  private @Nullable SchemaDescriptor schemaIfNameUnused(
      SchemaDescriptor schema, QualifiedName name, boolean ifNotExists) {
    if (!snapshot().isNameTaken(schema.id(), name.last())) {
      return schema;
    }
    skipOrThrow(ifNotExists, duplicateRelation(name.last()));
    return null;
  }

  static SqlError duplicateRelation(String name) {
    return new SqlError(SqlState.DUPLICATE_TABLE, "relation \"%s\" already exists".formatted(name));
  }

  private String createSchema(ObjectStatement.CreateSchema create) {
    if (!create.elements().isEmpty()) {
      throw SqlError.unsupported("CREATE SCHEMA with elements", create.at());
    }
    RoleSpec owner = create.owner();
    newObjectOwner = owner == null ? null : Owners.requireMembership(snapshot(), session, owner);
    String name =
        create.name() == null ? Objects.requireNonNull(newObjectOwner).name() : create.name();
    if (isSchemaNameUnused(name)) {
      transaction.edit().put(new SchemaDescriptor(newId(), snapshot().database().id(), name, null));
    } else {
      skipOrThrow(
          create.ifNotExists(),
          new SqlError(SqlState.DUPLICATE_SCHEMA, "schema \"%s\" already exists".formatted(name)));
    }
    return "CREATE SCHEMA";
  }

  /// @throws SqlError 42939 if the name is reserved for system schemas
  boolean isSchemaNameUnused(String name) {
    if (name.startsWith("pg_")) {
      throw new SqlError("42939", "unacceptable schema name \"%s\"".formatted(name))
          .withDetail("The prefix \"pg_\" is reserved for system schemas.");
    }
    return snapshot().schema(name) == null && !SystemTables.byName().containsKey(name);
  }

  /// Returns the column names of a relation that is defined by a query.
  ///
  /// @param given explicit names for the leading columns
  static List<String> columnNames(List<OutputColumn> columns, List<String> given) {
    if (given.size() > columns.size()) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "too many column names were specified");
    }
    ColumnCountLimits.requireColumns(columns.size());
    List<String> names = new ArrayList<>();
    for (int i = 0; i < columns.size(); i++) {
      String name = i < given.size() ? given.get(i) : columns.get(i).name();
      if (names.contains(name)) {
        throw new SqlError(
            SqlState.DUPLICATE_COLUMN, "column \"%s\" specified more than once".formatted(name));
      }
      names.add(name);
    }
    return names;
  }
}
