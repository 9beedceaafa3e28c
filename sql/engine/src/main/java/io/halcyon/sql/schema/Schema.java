package io.halcyon.sql.schema;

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
import io.halcyon.sql.catalog.CatalogLevel;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.Difference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.SequenceDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.store.StorageNumbers;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.context.Skips;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.privilege.Authority;
import io.halcyon.sql.role.ChangeGuard;
import io.halcyon.sql.role.Owners;
import io.halcyon.sql.role.RoleChanges;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.system.SystemTables;
import io.halcyon.sql.table.DdlTransaction;
import io.halcyon.sql.table.RowWork;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Executes DDL statements in an ordinary transaction. Other sessions see the change when it
/// commits. After that, no transaction that used the old schema can commit.
public final class Schema {
  private final DdlTransaction transaction;
  private final SessionContext session;
  private final Storage storage;
  private final IntSupplier positions;
  private final List<String> cascaded = new ArrayList<>();
  private final Consequences consequences = new Consequences(this);
  private final Map<Integer, RowPlan> plans = new LinkedHashMap<>();
  // The owner of new objects, if the statement names one.
  private @Nullable RoleDescriptor maker;

  public Schema(DdlTransaction transaction, SessionContext session, Storage storage) {
    this(transaction, session, storage, () -> StorageNumbers.ofPosition(storage));
  }

  /// @param positions allocates the storage ids of new sequence counters
  public Schema(
      DdlTransaction transaction, SessionContext session, Storage storage, IntSupplier positions) {
    this.positions = positions;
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

  Authority authority() {
    return Authority.of(snapshot(), session);
  }

  Consequences consequences() {
    return consequences;
  }

  /// Sends a notice to the client.
  void remark(String message) {
    session.services().notice(new SqlError(SqlState.SUCCESSFUL_COMPLETION, message));
  }

  /// Throws `problem`, unless the statement has `IF [NOT] EXISTS`. In that case sends a notice that
  /// the object is skipped.
  void skipIf(boolean allowed, SqlError problem) {
    if (!allowed) {
      throw problem;
    }
    Skips.skip(problem, session);
  }

  /// Records an object that `CASCADE` drops, for the notice to the client.
  ///
  /// @param object a description such as `view v`
  void cascadesTo(String object) {
    cascaded.add("drop cascades to " + object);
  }

  private void tellCascades() {
    if (cascaded.size() == 1) {
      remark(cascaded.getFirst());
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
  SequenceDescriptor positioned(SequenceDescriptor sequence, @Nullable Long first) {
    return sequence.restarted(positions.getAsInt(), first);
  }

  /// Allocates a new storage id for a table.
  int newNumber(TableDescriptor table) {
    return newNumber(table, table.group());
  }

  /// Allocates a new storage id for a table in the given placement group.
  int newNumber(TableDescriptor table, int group) {
    if (table.temporary()) {
      return transaction.temporary().nextNumber();
    }
    return group == 0 ? newId() : StorageNumbers.pinned(storage, group);
  }

  /// Returns the statement's plan for a table's rows. The first call must precede any change to the
  /// table.
  RowPlan rowsOf(TableDescriptor table) {
    return plans.computeIfAbsent(table.id(), id -> new RowPlan(transaction.layout(id)));
  }

  /// The result of a statement's catalog change.
  ///
  /// @param tag the command tag
  /// @param work the backfill or validation that must finish before commit; null if there is none
  /// @param several replaces `work` if the statement affects several tables
  public record Changed(String tag, @Nullable RowWork work, List<RowWork> several) {}

  /// Executes a statement.
  ///
  /// @param implicit whether it runs in autocommit mode, and so may use several transactions
  public Changed run(Statement statement, boolean implicit) {
    CatalogSnapshot before = snapshot();
    String tag =
        switch (statement) {
          case RoleStatement.DropOwned owned -> new Dropper(this).dropOwned(owned);
          case RoleStatement role ->
              new RoleChanges(transaction, session, storage().level()).run(role);
          case TableStatement.CreateTable create -> new TableMaker(this).create(create);
          case TableStatement.CreateIndex create -> new IndexMaker(this).create(create, implicit);
          case TableStatement.AlterTable alter when alter.kind() == ObjectKind.DOMAIN ->
              new DomainMaker(this).alter(alter);
          case TableStatement.AlterTable alter
              when alter.kind() == ObjectKind.TYPE
                  && view().ownType(alter.name().parts()) instanceof CompositeDescriptor type ->
              new CompositeMaker(this).alter(alter, type);
          case TableStatement.AlterTable alter -> new TableAlterer(this).alter(alter);
          case TableStatement.CreateView create -> new ViewMaker(this).create(create);
          case TableStatement.CreateSequence create -> new SequenceMaker(this).create(create);
          case TableStatement.AlterSequence alter -> new SequenceMaker(this).alter(alter);
          case RoutineStatement.CreateFunction create -> new FunctionMaker(this, create).run();
          case RoutineStatement.CreateAggregate create -> new AggregateMaker(this, create).run();
          case RoutineStatement.AlterFunction alter -> new FunctionEditor(this).alter(alter);
          case RoutineStatement.CreateTrigger create -> new TriggerMaker(this).create(create);
          case RoutineStatement.CreatePolicy create -> new PolicyMaker(this).create(create);
          case RoutineStatement.AlterPolicy alter -> new PolicyMaker(this).alter(alter);
          case ObjectStatement.CreateDatabase create ->
              new DatabaseMaker(this).create(create, implicit);
          case ObjectStatement.AlterDatabase alter -> new DatabaseMaker(this).alter(alter);
          case ObjectStatement.DropDatabase drop -> new DatabaseMaker(this).drop(drop, implicit);
          case ObjectStatement.CreateTablespace create ->
              new TablespaceMaker(this).create(create, implicit);
          case ObjectStatement.AlterTablespace alter -> new TablespaceMaker(this).alter(alter);
          case ObjectStatement.CreateSchema create -> createSchema(create);
          case ObjectStatement.CreateDomain create -> new DomainMaker(this).create(create);
          case ObjectStatement.CreateType(_, var name, ObjectStatement.CompositeType body) ->
              new CompositeMaker(this).create(name, body);
          case ObjectStatement.CreateType create -> new EnumMaker(this).create(create);
          case ObjectStatement.AddEnumValue add -> new EnumMaker(this).add(add);
          case ObjectStatement.RenameEnumValue rename -> new EnumMaker(this).rename(rename);
          case ObjectStatement.CreateExtension create -> new Extensions(this).create(create);
          case ObjectStatement.CreateCollation create -> new CollationMaker(this).create(create);
          case ObjectStatement.RefreshCollation refresh ->
              new CollationMaker(this).refresh(refresh.object());
          case ObjectStatement.Drop drop -> drop(drop);
          case ObjectStatement.Rename rename -> rename(rename);
          case ObjectStatement.SetSchema move -> new Renamer(this).move(move);
          case ObjectStatement.SetOwner set -> new OwnerChanger(this).alter(set);
          case ObjectStatement.Comment comment -> comment(comment);
          case DataStatement.Truncate truncate -> new Dropper(this).truncate(truncate);
          case MaintenanceStatement.Vacuum vacuum -> maintain(vacuum);
          case MaintenanceStatement.Reindex reindex -> new IndexMaker(this).rebuild(reindex);
          default ->
              throw SqlError.unsupported(
                  statement
                      .getClass()
                      .getSimpleName()
                      .replaceAll("(?<!^)([A-Z])", " $1")
                      .toUpperCase(java.util.Locale.ROOT));
        };
    PartitionInheritance.propagate(this, statement, before);
    PartitionRules.requireSince(this, before);
    plans.keySet().removeIf(id -> snapshot().find(id) == null);
    plans.values().forEach(plan -> plan.settle(this));
    transaction.changes().deferrals().requireUnaffected(before, snapshot(), tag);
    tellCascades();
    settleRights(statement, before);
    CatalogLevel.require(storage, before, snapshot());
    transaction.temporary().defined(transaction.edit().requireRoom());
    transaction.catalogChanged();
    List<Difference> differences = Difference.between(before, snapshot());
    Widths.requireSince(differences);
    UniqueNames.requireSince(before, snapshot(), differences);
    new Soundness(this).requireSince(before, differences);
    List<RowWork> works =
        plans.values().stream()
            .map(plan -> plan.work(snapshot()))
            .filter(work -> !work.isNone())
            .toList();
    return plans.size() == 1 && works.size() == 1
        ? new Changed(tag, works.getFirst(), List.of())
        : new Changed(tag, null, works);
  }

  private void settleRights(Statement statement, CatalogSnapshot before) {
    // A user who may create an extension in a schema need not own the schema.
    boolean extension = statement instanceof ObjectStatement.CreateExtension;
    ChangeGuard.settle(
        session,
        maker,
        statement,
        before,
        transaction.edit(),
        change -> extension || consequences.explain(change));
  }

  private String drop(ObjectStatement.Drop drop) {
    return switch (drop.kind()) {
      case EXTENSION -> new Extensions(this).drop(drop);
      case TABLESPACE -> new TablespaceMaker(this).drop(drop);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> new FunctionEditor(this).drop(drop);
      case TRIGGER -> new TriggerMaker(this).drop(drop);
      case POLICY -> new PolicyMaker(this).drop(drop);
      case COLLATION -> new CollationMaker(this).drop(drop);
      default -> new Dropper(this).drop(drop);
    };
  }

  private String rename(ObjectStatement.Rename rename) {
    return switch (rename.object().kind()) {
      case DATABASE -> new DatabaseMaker(this).rename(rename);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE ->
          new FunctionEditor(this).move(rename.object(), null, rename.newName());
      case TRIGGER -> new TriggerMaker(this).rename(rename);
      case POLICY -> new PolicyMaker(this).rename(rename);
      case COLLATION -> new CollationMaker(this).move(rename.object(), null, rename.newName());
      default -> new Renamer(this).rename(rename);
    };
  }

  private String comment(ObjectStatement.Comment comment) {
    return switch (comment.target().kind()) {
      case DATABASE -> new DatabaseMaker(this).comment(comment);
      case EXTENSION -> new Extensions(this).comment(comment);
      case TABLESPACE -> new TablespaceMaker(this).comment(comment);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> new FunctionEditor(this).comment(comment);
      case TRIGGER -> new TriggerMaker(this).comment(comment);
      case POLICY -> new PolicyMaker(this).comment(comment);
      case COLLATION -> new CollationMaker(this).comment(comment);
      default -> new Renamer(this).comment(comment);
    };
  }

  /// Executes `VACUUM`. Garbage collection runs continuously, so this only checks that the tables
  /// exist.
  private String maintain(MaintenanceStatement.Vacuum vacuum) {
    for (MaintenanceStatement.Relation relation : vacuum.relations()) {
      if (!isComputed(view(), relation.name())) {
        var _ = stored(relation.name());
      }
    }
    return "VACUUM";
  }

  /// Returns whether a name refers to a system table. `vacuumdb` names them all, and none needs
  /// maintenance.
  public static boolean isComputed(CatalogView view, QualifiedName name) {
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
    TableDescriptor found = stored(name);
    if (found.materialized() != null) {
      throw noTable(name);
    }
    return found;
  }

  /// Returns the table or materialized view with the given name.
  TableDescriptor stored(QualifiedName name) {
    return stored(view(), name);
  }

  /// Returns the table or materialized view with the given name.
  public static TableDescriptor stored(CatalogView view, QualifiedName name) {
    Relation found = view.find(name.parts());
    if (found == null) {
      throw missing(name);
    }
    if (found instanceof TableDescriptor table) {
      return table;
    }
    throw noTable(name);
  }

  private static SqlError noTable(QualifiedName name) {
    return new SqlError(
        SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a table".formatted(name.last()), name.at());
  }

  static SqlError missing(QualifiedName name) {
    return new SqlError(
        SqlState.UNDEFINED_TABLE,
        "relation \"%s\" does not exist".formatted(String.join(".", name.parts())),
        name.at());
  }

  /// Returns the schema for a new table, view or sequence, whose name must be unused.
  ///
  /// @return null if the name is in use and the statement has `IF NOT EXISTS`
  @Nullable SchemaDescriptor placeTable(
      QualifiedName name, Persistence persistence, boolean ifNot) {
    return free(schemaFor(name, persistence), name, ifNot);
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
    authority().require(RoleDescriptor.Privilege.TEMPORARY, snapshot().database().id());
    if (snapshot().find(SchemaDescriptor.TEMPORARY.id()) == null) {
      transaction.edit().put(SchemaDescriptor.TEMPORARY.in(snapshot().database().id()));
    }
    return SchemaDescriptor.TEMPORARY;
  }

  private @Nullable SchemaDescriptor free(
      SchemaDescriptor schema, QualifiedName name, boolean ifNot) {
    if (!snapshot().taken(schema.id(), name.last())) {
      return schema;
    }
    skipIf(ifNot, taken(name.last()));
    return null;
  }

  static SqlError taken(String name) {
    return new SqlError(SqlState.DUPLICATE_TABLE, "relation \"%s\" already exists".formatted(name));
  }

  private String createSchema(ObjectStatement.CreateSchema create) {
    if (!create.elements().isEmpty()) {
      throw SqlError.unsupported("CREATE SCHEMA with elements", create.at());
    }
    RoleSpec owner = create.owner();
    maker = owner == null ? null : Owners.own(snapshot(), session, owner);
    String name = create.name() == null ? Objects.requireNonNull(maker).name() : create.name();
    if (isFreeForSchema(name)) {
      transaction.edit().put(new SchemaDescriptor(newId(), snapshot().database().id(), name, null));
    } else {
      skipIf(
          create.ifNotExists(),
          new SqlError(SqlState.DUPLICATE_SCHEMA, "schema \"%s\" already exists".formatted(name)));
    }
    return "CREATE SCHEMA";
  }

  /// @throws SqlError 42939 if the name is reserved for system schemas
  boolean isFreeForSchema(String name) {
    if (name.startsWith("pg_")) {
      throw new SqlError("42939", "unacceptable schema name \"%s\"".formatted(name))
          .withDetail("The prefix \"pg_\" is reserved for system schemas.");
    }
    return snapshot().schema(name) == null && !SystemTables.byName().containsKey(name);
  }

  /// Returns the column names of a relation that is defined by a query.
  ///
  /// @param given explicit names for the leading columns
  static List<String> names(List<OutputColumn> columns, List<String> given) {
    if (given.size() > columns.size()) {
      throw new SqlError(SqlState.SYNTAX_ERROR, "too many column names were specified");
    }
    Widths.requireColumns(columns.size());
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
