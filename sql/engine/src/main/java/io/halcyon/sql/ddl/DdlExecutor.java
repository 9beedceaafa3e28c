package io.halcyon.sql.ddl;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.MaintenanceStatement;
import io.halcyon.sql.ast.ObjectKind;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.RoleStatement;
import io.halcyon.sql.ast.RoutineStatement;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.SubscriptionStatement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.auth.check.AuditGuard;
import io.halcyon.sql.auth.check.DdlPrivilegeChecker;
import io.halcyon.sql.auth.check.LimitGuard;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.auth.role.RoleChanges;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.store.CatalogSize;
import io.halcyon.sql.catalog.store.StorageIdAllocator;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.alter.AlterTableExecutor;
import io.halcyon.sql.ddl.alter.FieldChanges;
import io.halcyon.sql.ddl.alter.OwnerChanger;
import io.halcyon.sql.ddl.alter.Renamer;
import io.halcyon.sql.ddl.database.DatabaseDdlExecutor;
import io.halcyon.sql.ddl.database.ExtensionDdlExecutor;
import io.halcyon.sql.ddl.database.SchemaDdlExecutor;
import io.halcyon.sql.ddl.dependency.DependencyValidator;
import io.halcyon.sql.ddl.dependency.NamedTexts;
import io.halcyon.sql.ddl.dependency.SessionLifetimes;
import io.halcyon.sql.ddl.drop.CollationRemover;
import io.halcyon.sql.ddl.drop.CustomObjectRemover;
import io.halcyon.sql.ddl.drop.DropExecutor;
import io.halcyon.sql.ddl.drop.FieldDependents;
import io.halcyon.sql.ddl.drop.FunctionRemover;
import io.halcyon.sql.ddl.drop.TruncateExecutor;
import io.halcyon.sql.ddl.drop.TypeRemover;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnCountLimits;
import io.halcyon.sql.ddl.edit.DdlTransaction;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.ddl.edit.TableRewritePlan;
import io.halcyon.sql.ddl.edit.UniqueNames;
import io.halcyon.sql.ddl.index.CreateIndexExecutor;
import io.halcyon.sql.ddl.publication.PublicationDdlExecutor;
import io.halcyon.sql.ddl.relation.CreateTableExecutor;
import io.halcyon.sql.ddl.relation.CreateViewExecutor;
import io.halcyon.sql.ddl.relation.PartitionInheritance;
import io.halcyon.sql.ddl.relation.PartitionRules;
import io.halcyon.sql.ddl.relation.SequenceDdlExecutor;
import io.halcyon.sql.ddl.routine.CreateAggregateExecutor;
import io.halcyon.sql.ddl.routine.CreateFunctionExecutor;
import io.halcyon.sql.ddl.routine.CustomObjectEditor;
import io.halcyon.sql.ddl.routine.FunctionEditor;
import io.halcyon.sql.ddl.routine.PolicyDdlExecutor;
import io.halcyon.sql.ddl.routine.TriggerDdlExecutor;
import io.halcyon.sql.ddl.storage.TablespaceDdlExecutor;
import io.halcyon.sql.ddl.subscription.SubscriptionDdlExecutor;
import io.halcyon.sql.ddl.type.CollationDdlExecutor;
import io.halcyon.sql.ddl.type.CompositeTypeDdlExecutor;
import io.halcyon.sql.ddl.type.DomainDdlExecutor;
import io.halcyon.sql.ddl.type.EnumDdlExecutor;
import io.halcyon.sql.ddl.type.RangeDdlExecutor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.storage.Storage;
import io.halcyon.sql.table.backfill.BackfillPlan;
import java.util.List;
import java.util.Locale;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;

/// Executes DDL statements in an ordinary transaction. Other sessions see the change when it
/// commits. After that, no transaction that used the old schema can commit.
///
/// It dispatches a statement to the executor of its kind, which changes descriptors through a
/// {@link CatalogEditor}, and then validates and authorizes the change as a whole.
public final class DdlExecutor {
  private final CatalogEditor editor;

  public DdlExecutor(DdlTransaction transaction, SessionContext session, Storage storage) {
    this(
        transaction,
        session,
        storage,
        () -> StorageIdAllocator.allocateForSequence(storage, transaction.snapshot().database()));
  }

  /// @param counterIds allocates the storage ids of new sequence counters
  public DdlExecutor(
      DdlTransaction transaction, SessionContext session, Storage storage, IntSupplier counterIds) {
    this.editor =
        new CatalogEditor(
            transaction, session, storage, counterIds, subcommand -> dispatch(subcommand, false));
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
  /// @param alone whether its transaction has no other statement
  public DdlResult run(Statement statement, boolean autocommit, boolean alone) {
    DdlTransaction transaction = editor.transaction();
    CatalogSnapshot shared = transaction.temporary().overlaid();
    if (shared != null) {
      // Later versions derive from this one, and would otherwise be bound again.
      var _ = ReferenceRecorder.complete(shared);
    }
    CatalogSnapshot found = ReferenceRecorder.complete(editor.snapshot());
    NamedTexts texts = new NamedTexts(editor);
    String tag = dispatch(statement, autocommit);
    CatalogSnapshot before = texts.resolveDependents();
    PartitionInheritance.propagate(editor, statement, before);
    PartitionRules.validate(editor, before);
    boolean rewritesUsers = new FieldChanges(editor, before).propagate(statement);
    List<TableRewritePlan> plans = editor.rewritePlans();
    plans.forEach(plan -> plan.assignStorageId(editor, alone));
    transaction
        .tableModifier()
        .deferredConstraints()
        .requireUnaffected(before, editor.snapshot(), tag);
    editor.cascadeEffects().report();
    checkPrivilegesAndAssignOwners(statement, found);
    AuditGuard.check(found, editor.snapshot(), editor.session());
    LimitGuard.check(found, transaction.edit(), editor.session(), editor.storage());
    boolean superuser = PrivilegeChecker.of(found, editor.session()).isSuperuser();
    transaction
        .temporary()
        .defined(CatalogSize.OF_HEAP.require(statement, found, transaction.edit(), superuser));
    transaction.catalogChanged();
    List<DescriptorDiff> differences = DescriptorDiff.between(before, editor.snapshot());
    var _ = ReferenceRecorder.complete(editor.snapshot());
    ColumnCountLimits.validate(differences);
    SessionLifetimes.validate(differences, editor.snapshot());
    UniqueNames.validate(before, editor.snapshot(), differences);
    RangeDdlExecutor.requireDistinctConstructors(differences, editor.snapshot());
    new DependencyValidator(editor).validate(before, differences);
    List<BackfillPlan> backfills =
        plans.stream()
            .map(plan -> plan.toBackfillPlan(editor.snapshot()))
            .filter(backfill -> !backfill.isEmpty())
            .toList();
    // An online backfill could not follow writers that still use the old fields.
    return plans.size() == 1 && backfills.size() == 1 && !rewritesUsers
        ? new DdlResult(tag, backfills.getFirst(), List.of())
        : new DdlResult(tag, null, backfills);
  }

  /// Applies a statement to the catalog, and returns its command tag.
  private String dispatch(Statement statement, boolean autocommit) {
    return switch (statement) {
      case RoleStatement.DropOwned owned -> new DropExecutor(editor).dropOwned(owned);
      case RoleStatement role -> new RoleChanges(editor.transaction(), editor.session()).run(role);
      case TableStatement.CreateTable create -> new CreateTableExecutor(editor).create(create);
      case TableStatement.CreateIndex create ->
          new CreateIndexExecutor(editor).create(create, autocommit);
      case TableStatement.AlterTable alter when alter.kind() == ObjectKind.DOMAIN ->
          new DomainDdlExecutor(editor).alter(alter);
      case TableStatement.AlterTable alter
          when alter.kind() == ObjectKind.TYPE
              && editor.view().userType(alter.name().parts()) instanceof CompositeDescriptor type ->
          new CompositeTypeDdlExecutor(editor)
              .alter(alter, new FieldDependents(editor).removeFor(alter, type));
      case TableStatement.AlterTable alter -> new AlterTableExecutor(editor).alter(alter);
      case TableStatement.CreateView create -> new CreateViewExecutor(editor).create(create);
      case TableStatement.CreateSequence create -> new SequenceDdlExecutor(editor).create(create);
      case TableStatement.AlterSequence alter -> new SequenceDdlExecutor(editor).alter(alter);
      case RoutineStatement.CreateFunction create ->
          new CreateFunctionExecutor(editor, create).run();
      case RoutineStatement.CreateAggregate create ->
          new CreateAggregateExecutor(editor, create).run();
      case RoutineStatement.AlterFunction alter -> new FunctionEditor(editor).alter(alter);
      case RoutineStatement.CreateTrigger create -> new TriggerDdlExecutor(editor).create(create);
      case RoutineStatement.CreatePolicy create -> new PolicyDdlExecutor(editor).create(create);
      case RoutineStatement.AlterPolicy alter -> new PolicyDdlExecutor(editor).alter(alter);
      case ObjectStatement.CreateDatabase create ->
          new DatabaseDdlExecutor(editor).create(create, autocommit);
      case ObjectStatement.AlterDatabase alter -> new DatabaseDdlExecutor(editor).alter(alter);
      case ObjectStatement.DropDatabase drop ->
          new DatabaseDdlExecutor(editor).drop(drop, autocommit);
      case ObjectStatement.CreateTablespace create ->
          new TablespaceDdlExecutor(editor).create(create, autocommit);
      case ObjectStatement.AlterTablespace alter -> new TablespaceDdlExecutor(editor).alter(alter);
      case ObjectStatement.CreatePublication create ->
          new PublicationDdlExecutor(editor).create(create);
      case ObjectStatement.AlterPublication alter ->
          new PublicationDdlExecutor(editor).alter(alter);
      case ObjectStatement.CreateSchema create -> new SchemaDdlExecutor(editor).create(create);
      case ObjectStatement.CreateDomain create -> new DomainDdlExecutor(editor).create(create);
      case ObjectStatement.CreateType(_, var name, ObjectStatement.CompositeType body) ->
          new CompositeTypeDdlExecutor(editor).create(name, body);
      case ObjectStatement.CreateType(_, var name, ObjectStatement.RangeType body) ->
          new RangeDdlExecutor(editor).create(name, body.options());
      case ObjectStatement.CreateType create -> new EnumDdlExecutor(editor).create(create);
      case ObjectStatement.AddEnumValue add -> new EnumDdlExecutor(editor).add(add);
      case ObjectStatement.RenameEnumValue rename -> new EnumDdlExecutor(editor).rename(rename);
      case ObjectStatement.CreateExtension create ->
          new ExtensionDdlExecutor(editor).create(create);
      case ObjectStatement.CreateCollation create ->
          new CollationDdlExecutor(editor).create(create);
      case ObjectStatement.RefreshCollation refresh
          when refresh.object().kind() == ObjectKind.DATABASE ->
          new DatabaseDdlExecutor(editor).refreshCollation(refresh.object());
      case ObjectStatement.RefreshCollation refresh ->
          new CollationDdlExecutor(editor).refresh(refresh.object());
      case ObjectStatement.Custom custom -> new CustomObjectEditor(editor).define(custom);
      case SubscriptionStatement subscription ->
          new SubscriptionDdlExecutor(editor).run(subscription, autocommit);
      case ObjectStatement.Drop drop when drop.kind() == ObjectKind.SUBSCRIPTION ->
          new SubscriptionDdlExecutor(editor).drop(drop, autocommit);
      case ObjectStatement.Drop drop -> drop(drop);
      case ObjectStatement.Rename rename -> rename(rename);
      case ObjectStatement.SetSchema move -> new Renamer(editor).move(move);
      case ObjectStatement.SetOwner set -> new OwnerChanger(editor).alter(set);
      case ObjectStatement.Comment comment -> comment(comment);
      case DataStatement.Truncate truncate -> new TruncateExecutor(editor).truncate(truncate);
      case MaintenanceStatement.Vacuum vacuum -> vacuum(vacuum);
      case MaintenanceStatement.Reindex reindex -> new CreateIndexExecutor(editor).rebuild(reindex);
      default ->
          throw SqlError.unsupported(
              statement
                  .getClass()
                  .getSimpleName()
                  .replaceAll("(?<!^)([A-Z])", " $1")
                  .toUpperCase(Locale.ROOT));
    };
  }

  private void checkPrivilegesAndAssignOwners(Statement statement, CatalogSnapshot before) {
    // A user who may create an extension in a schema need not own the schema.
    boolean extension = statement instanceof ObjectStatement.CreateExtension;
    DdlPrivilegeChecker.checkAndAssignOwners(
        editor.session(),
        editor.newObjectOwner(),
        statement,
        before,
        editor.transaction().edit(),
        change -> extension || editor.cascadeEffects().covers(change));
  }

  private String drop(ObjectStatement.Drop drop) {
    return switch (drop.kind()) {
      case EXTENSION -> new ExtensionDdlExecutor(editor).drop(drop);
      case TABLESPACE -> new TablespaceDdlExecutor(editor).drop(drop);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> new FunctionRemover(editor).drop(drop);
      case TRIGGER -> new TriggerDdlExecutor(editor).drop(drop);
      case POLICY -> new PolicyDdlExecutor(editor).drop(drop);
      case PUBLICATION -> new PublicationDdlExecutor(editor).drop(drop);
      case COLLATION -> new CollationRemover(editor).drop(drop);
      case OPERATOR, CAST, TEXT_SEARCH_CONFIGURATION, TEXT_SEARCH_DICTIONARY ->
          new CustomObjectRemover(editor).drop(drop);
      case TYPE, DOMAIN -> new TypeRemover(editor).drop(drop);
      default -> new DropExecutor(editor).drop(drop);
    };
  }

  private String rename(ObjectStatement.Rename rename) {
    return switch (rename.object().kind()) {
      case DATABASE -> new DatabaseDdlExecutor(editor).rename(rename);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE ->
          new FunctionEditor(editor).move(rename.object(), null, rename.newName());
      case TRIGGER -> new TriggerDdlExecutor(editor).rename(rename);
      case POLICY -> new PolicyDdlExecutor(editor).rename(rename);
      case SUBSCRIPTION -> new SubscriptionDdlExecutor(editor).rename(rename);
      case PUBLICATION -> new PublicationDdlExecutor(editor).rename(rename);
      case COLLATION ->
          new CollationDdlExecutor(editor).move(rename.object(), null, rename.newName());
      case TEXT_SEARCH_CONFIGURATION, TEXT_SEARCH_DICTIONARY ->
          new CustomObjectEditor(editor).move(rename.object(), null, rename.newName());
      default -> new Renamer(editor).rename(rename);
    };
  }

  private String comment(ObjectStatement.Comment comment) {
    return switch (comment.target().kind()) {
      case DATABASE -> new DatabaseDdlExecutor(editor).comment(comment);
      case EXTENSION -> new ExtensionDdlExecutor(editor).comment(comment);
      case TABLESPACE -> new TablespaceDdlExecutor(editor).comment(comment);
      case FUNCTION, PROCEDURE, ROUTINE, AGGREGATE -> new FunctionEditor(editor).comment(comment);
      case TRIGGER -> new TriggerDdlExecutor(editor).comment(comment);
      case POLICY -> new PolicyDdlExecutor(editor).comment(comment);
      case SUBSCRIPTION -> new SubscriptionDdlExecutor(editor).comment(comment);
      case PUBLICATION -> new PublicationDdlExecutor(editor).comment(comment);
      case COLLATION -> new CollationDdlExecutor(editor).comment(comment);
      case OPERATOR, CAST, TEXT_SEARCH_CONFIGURATION, TEXT_SEARCH_DICTIONARY ->
          new CustomObjectEditor(editor).comment(comment);
      default -> new Renamer(editor).comment(comment);
    };
  }

  /// Executes `VACUUM`. Garbage collection runs continuously, so this only checks that the tables
  /// exist.
  private String vacuum(MaintenanceStatement.Vacuum vacuum) {
    for (MaintenanceStatement.Relation relation : vacuum.relations()) {
      if (!ObjectLookup.isSystemTable(editor.view(), relation.name())) {
        var _ = ObjectLookup.tableOrMaterializedView(editor.view(), relation.name());
      }
    }
    return "VACUUM";
  }
}
