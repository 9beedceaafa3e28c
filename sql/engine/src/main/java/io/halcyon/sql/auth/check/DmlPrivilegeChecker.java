package io.halcyon.sql.auth.check;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement.CheckOption;
import io.halcyon.sql.auth.check.StatementParts.PartValue;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.bound.BoundDml;
import io.halcyon.sql.bound.BoundDml.Target;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.Catalog;
import io.halcyon.sql.bound.ColumnUse;
import io.halcyon.sql.bound.CustomNames;
import io.halcyon.sql.bound.Policies;
import io.halcyon.sql.bound.Policies.Command;
import io.halcyon.sql.bound.ReferenceListener;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CastDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.CustomResolver;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.Privilege;
import io.halcyon.sql.catalog.RowTypes;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.AuditAndQuotaHook;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.function.Operator;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.type.Collation;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Checks privileges for queries and DML. It wraps the catalog for the binder, records the
/// relations that a statement uses, and checks that the user may read or modify them. An instance
/// serves one statement.
///
/// A user who may read a view may read its tables through it, as long as the view's owner may. The
/// owner also determines which policies of those tables apply.
public final class DmlPrivilegeChecker implements Catalog {
  private CatalogView catalog;
  private final PrivilegeChecker privilegeChecker;
  private final SessionContext session;
  private final AuditAndQuotaHook log;
  private final StatementParts parts = new StatementParts();
  private final List<PartValue<RelationDescriptor>> read = new ArrayList<>();
  private final List<PartValue<RelationDescriptor>> locked = new ArrayList<>();
  private final List<PartValue<IndirectAccess>> indirect = new ArrayList<>();
  private final List<PartValue<UsedColumns>> ownColumns = new ArrayList<>();
  private final List<PartValue<UsedColumns>> indirectColumns = new ArrayList<>();
  private final List<PartValue<RelationAccess>> accesses = new ArrayList<>();
  private final List<UsedColumns> accessedColumns = new ArrayList<>();
  private final Set<TableUse> uses = new LinkedHashSet<>();
  private final Set<Integer> tables = new TreeSet<>();
  private final List<PartValue<Integer>> lockedTables = new ArrayList<>();
  private final Set<Integer> written = new TreeSet<>();

  /// The role whose policies apply; null if no policies are applied.
  private @Nullable PrivilegeChecker policyRole;

  private boolean willExecute = true;
  private boolean checksSchemas = true;
  private boolean policiesApplied;
  private boolean namesRowType;

  /// @param session the session whose user is checked and whose audit log records denials
  public DmlPrivilegeChecker(CatalogView catalog, SessionContext session) {
    this.privilegeChecker = PrivilegeChecker.of(catalog.snapshot(), session);
    this.catalog = catalog.trusting(PrivilegeChecker.nameTrust(catalog.snapshot(), session));
    this.policyRole = privilegeChecker;
    this.session = session;
    this.log = session.services().identity().auditHook();
  }

  /// Disables policies, for a statement that will not be executed as it is bound here.
  public DmlPrivilegeChecker withoutPolicies() {
    policyRole = null;
    return this;
  }

  /// Marks the statement as never executed, so that it needs privileges only on the schemas that it
  /// names.
  public DmlPrivilegeChecker withoutExecution() {
    willExecute = false;
    return withoutPolicies();
  }

  /// Notes the statement that is about to be bound. If it is of a bound body, its author has looked
  /// up its names, so neither the user's search path nor privileges on schemas matter.
  public void begin(Statement statement) {
    if (statement.at().stored()) {
      catalog = catalog.along(SessionContext.FOR_TEXTS.searchPath());
      checksSchemas = false;
    }
  }

  private void requireSchemaOf(RelationDescriptor relation) {
    if (checksSchemas) {
      privilegeChecker.requireSchemaOf((int) relation.id());
    }
  }

  /// Marks the statement as the query of a materialized view, so that the policies for the view's
  /// owner apply.
  public DmlPrivilegeChecker forRefreshOf(int view) {
    policyRole = PrivilegeChecker.ofOwner(catalog.snapshot(), view);
    return this;
  }

  /// Returns the accesses that were checked and allowed.
  public List<TableUse> uses() {
    return List.copyOf(uses);
  }

  /// Returns what the checked statement reads and writes, also through views and policies.
  public List<RelationAccess> accesses() {
    return willExecute ? parts.reachable(accesses) : List.of();
  }

  private void recordAccess(Privilege privilege, RelationDescriptor relation) {
    accesses.add(parts.attach(new RelationAccess(privilege, relation, accessedColumns)));
  }

  /// Requires a privilege on at least one column. The columns actually used are checked last.
  private void require(Privilege privilege, RelationDescriptor relation) {
    audited(
        privilege,
        relation,
        () -> {
          requireSchemaOf(relation);
          privilegeChecker.requireColumns(privilege, (int) relation.id(), List.of());
        });
    uses.add(new TableUse(privilege, relation.schema() + "." + relation.name()));
  }

  private void audited(Privilege privilege, RelationDescriptor relation, Runnable check) {
    try {
      check.run();
    } catch (SqlError e) {
      log.onAccess(privilege.name(), relation.schema() + "." + relation.name(), false);
      throw e;
    }
  }

  @Override
  public ColumnUse columnUse(RelationDescriptor relation, long view, Command command) {
    if (view != 0) {
      return columnUse(readerOf(view), relation, command);
    }
    ownColumns.add(
        parts.attach(
            new UsedColumns(privilegeChecker, Privilege.valueOf(command.name()), relation)));
    return ownColumns.getLast().value();
  }

  /// Returns a collector of the columns used in a relation that a view or policy references.
  ColumnUse columnUse(PrivilegeChecker reader, RelationDescriptor relation, Command command) {
    indirectColumns.add(
        parts.attach(new UsedColumns(reader, Privilege.valueOf(command.name()), relation)));
    return indirectColumns.getLast().value();
  }

  private void requireColumns() {
    CatalogSnapshot snapshot = catalog.snapshot();
    for (UsedColumns used : parts.reachable(ownColumns)) {
      accessedColumns.add(used);
      audited(used.privilege, used.relation, () -> used.requireOf(privilegeChecker, snapshot));
    }
    for (UsedColumns used : parts.reachable(indirectColumns)) {
      accessedColumns.add(used);
      // DML that names no column needs no SELECT through a view. But a user who may read only some
      // columns must not probe the others through the WHERE clause of their own view.
      if (used.user.hasAnyColumnPrivilege(used.privilege, (int) used.relation.id())) {
        used.requireOf(used.user, snapshot);
      }
    }
  }

  /// `ON CONFLICT ON CONSTRAINT` reads the constraint's columns without naming them.
  private void recordConstraintColumns(Target target, String name) {
    TableDescriptor table = catalog.snapshot().table((int) target.relation().id());
    IndexDescriptor index = table.index(name);
    if (index != null) {
      long view = target.views().isEmpty() ? 0 : target.views().getLast().relation().id();
      ColumnUse use = columnUse(target.relation(), view, Command.SELECT);
      index
          .parts()
          .forEach(part ->
              use.add(part.column() == 0 ? ColumnUse.WHOLE_ROW : table.ordinal(part.column())));
    }
  }

  @Override
  public @Nullable RelationDescriptor relation(List<String> name) {
    RelationDescriptor found = recordTable(catalog.relation(name));
    if (found != null && found.kind() == RelationDescriptor.Kind.VIRTUAL) {
      return recordIndirectRead(Objects.requireNonNullElse(policyRole, privilegeChecker), found);
    }
    if (found != null) {
      read.add(parts.attach(found));
      recordAccess(Privilege.SELECT, found);
    }
    return found;
  }

  @Override
  public @Nullable RelationDescriptor relationOfView(long view, List<String> name) {
    return recordIndirectRead(readerOf(view), catalog.relationOfView(view, name));
  }

  @Override
  public @Nullable RelationDescriptor changed(long view, List<String> name) {
    return recordTable(catalog.changed(view, name));
  }

  @Override
  public void locked(RelationDescriptor relation, long view) {
    if (relation.kind() == RelationDescriptor.Kind.VIRTUAL) {
      return;
    }
    lockedTables.add(parts.attach((int) relation.id()));
    if (view == 0) {
      locked.add(parts.attach(relation));
    } else {
      indirect.add(
          parts.attach(new IndirectAccess(readerOf(view), Privilege.UPDATE, (int) relation.id())));
    }
  }

  @Override
  public CheckOption checkOption(long view) {
    return catalog.checkOption(view);
  }

  /// Returns the role as which a view reads its relations.
  public PrivilegeChecker readerOf(long view) {
    return catalog.snapshot().find((int) view) instanceof ViewDescriptor found
            && found.has(ViewDescriptor.INVOKER)
        ? Objects.requireNonNullElse(policyRole, privilegeChecker)
        : PrivilegeChecker.ofOwner(catalog.snapshot(), (int) view);
  }

  /// Records a relation that a view or policy references, or a system table.
  @Nullable RelationDescriptor recordIndirectRead(
      PrivilegeChecker reader, @Nullable RelationDescriptor found) {
    if (found != null) {
      indirect.add(parts.attach(new IndirectAccess(reader, Privilege.SELECT, (int) found.id())));
      recordAccess(Privilege.SELECT, found);
    }
    return recordTable(found);
  }

  @Override
  public boolean isTriggered(long view, Command command) {
    return catalog.isTriggered(view, command);
  }

  @Override
  public <T> T inCommonTable(Object table, Supplier<T> binding) {
    return parts.inCommonTable(table, binding);
  }

  @Override
  public void readsCommonTable(Object table) {
    parts.readsCommonTable(table);
  }

  @Override
  public boolean isBarrier(long view) {
    return catalog.isBarrier(view);
  }

  @Override
  public @Nullable Policies policies(RelationDescriptor table, long view) {
    return policyRole == null ? null : policies(table, view, policyRole);
  }

  /// @param otherwise the role whose policies apply, unless the table is reached through a view
  @Nullable Policies policies(RelationDescriptor relation, long view, PrivilegeChecker otherwise) {
    if (!(catalog.snapshot().find((int) relation.id()) instanceof TableDescriptor table)
        || (!table.security().enabled() && catalog.snapshot().present() == null)) {
      return null;
    }
    PrivilegeChecker reader = view == 0 ? otherwise : readerOf(view);
    reader.requireCurrentPolicies(table);
    if (!reader.isSubjectToPoliciesOf(table)) {
      return null;
    }
    PolicyNameResolver.requireRowSecurityOn(table, reader, session);
    policiesApplied = true;
    return PolicyNameResolver.policies(table, reader, this, catalog.snapshot());
  }

  /// Records a call of a user-defined function.
  void recordCall(FunctionDescriptor function) {
    String schema = catalog.snapshot().schemaName(function.schema());
    uses.add(new TableUse(Privilege.EXECUTE, schema + "." + function.name()));
  }

  private @Nullable RelationDescriptor recordTable(@Nullable RelationDescriptor found) {
    if (found != null
        && catalog.snapshot().find((int) found.id()) instanceof TableDescriptor table) {
      tables.add(table.id());
    }
    return found;
  }

  /// Returns the sorted, distinct ids of the stored relations referenced so far.
  public List<Integer> relations() {
    return read.stream().map(relation -> (int) relation.value().id()).distinct().sorted().toList();
  }

  /// Returns the tables that the statement may access: directly, through views, or through foreign
  /// keys.
  public List<Integer> tables() {
    return List.copyOf(tables);
  }

  /// Returns the {@link #tables} whose rows the statement may modify or lock.
  public List<Integer> written() {
    Set<Integer> all = new TreeSet<>(written);
    all.addAll(Lists.filter(parts.reachable(lockedTables), tables::contains));
    return List.copyOf(all);
  }

  /// Returns whether one of the {@link #relations} is temporary.
  public boolean readsTemporary() {
    return relations().stream()
        .anyMatch(id -> SchemaDescriptor.isTemporary(catalog.snapshot().find(id)));
  }

  /// Wraps a resolver of DML targets, so that the tables that each target reaches are recorded.
  public Function<RelationDescriptor, Target> targets(
      Function<RelationDescriptor, Target> resolver) {
    return relation -> {
      Target target = resolver.apply(relation);
      written.addAll(catalog.snapshot().reachedFrom((int) relation.id()));
      tables.addAll(written);
      return target;
    };
  }

  /// Checks that rows may be copied into a table, and records this in the audit log.
  ///
  /// @param columns the `attnum`s of the target columns
  public void checkCopyInto(RelationDescriptor table, List<Integer> columns) {
    require(Privilege.INSERT, table);
    audited(
        Privilege.INSERT,
        table,
        () -> privilegeChecker.requireColumns(Privilege.INSERT, (int) table.id(), columns));
    if (policies(table, 0) != null) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED, "COPY FROM not supported with row-level security")
          .withHint("Use INSERT statements instead.");
    }
    uses.forEach(use -> log.onAccess(use.privilege().name(), use.relation(), true));
  }

  /// Checks a bound query.
  public void require(List<BoundQuery.DmlCte> changes) {
    for (PartValue<RelationDescriptor> each : read) {
      RelationDescriptor relation = each.value();
      audited(Privilege.SELECT, relation, () -> requireSchemaOf(relation));
    }
    if (!willExecute) {
      return;
    }
    for (RelationDescriptor relation : parts.reachable(read)) {
      require(Privilege.SELECT, relation);
    }
    changes.forEach(each -> require(each.dml()));
    parts.reachable(locked).forEach(relation -> require(Privilege.UPDATE, relation));
    parts.reachable(indirect).forEach(each -> each.require(privilegeChecker));
    requireColumns();
  }

  /// Checks the bound query of a materialized view. It reads as the view's owner, regardless of who
  /// refreshes it.
  public void requireForRefresh(int view) {
    require(List.of());
    PrivilegeChecker owner = PrivilegeChecker.ofOwner(catalog.snapshot(), view);
    parts
        .reachable(read)
        .forEach(
            relation -> owner.requireColumns(Privilege.SELECT, (int) relation.id(), List.of()));
    parts.reachable(ownColumns).forEach(used -> used.requireOf(owner, catalog.snapshot()));
    // Policies may depend on the current user.
    if (policiesApplied && !Objects.equals(owner.role(), privilegeChecker.role())) {
      throw SqlError.unsupported(
              "refreshing another role's materialized view over tables with row-level security")
          .withHint("SET ROLE to its owner first.");
    }
  }

  /// Checks a bound DML statement.
  public void require(BoundDml dml, List<BoundQuery.DmlCte> dataModifyingCtes) {
    if (willExecute) {
      require(dml);
    } else {
      List<Target.View> views = dml.target().views();
      requireSchemaOf(views.isEmpty() ? dml.target().relation() : views.getFirst().relation());
    }
    require(dataModifyingCtes);
  }

  /// Requires a privilege on a DML target. Through nested views, the user needs it on the first
  /// view, and each view's owner needs it on the next relation.
  private void require(Privilege privilege, Target target) {
    List<Target.View> views = target.views();
    require(privilege, views.isEmpty() ? target.relation() : views.getFirst().relation());
    views.forEach(view -> recordAccess(privilege, view.relation()));
    recordAccess(privilege, target.relation());
    for (int i = 0; i < views.size(); i++) {
      RelationDescriptor next =
          i + 1 < views.size() ? views.get(i + 1).relation() : target.relation();
      indirect.add(
          parts.attach(
              new IndirectAccess(
                  readerOf(views.get(i).relation().id()), privilege, (int) next.id())));
    }
  }

  private void require(BoundDml dml) {
    Target table = dml.target();
    switch (dml) {
      case BoundDml.Insert insert -> {
        require(Privilege.INSERT, table);
        BoundDml.Conflict conflict = insert.conflict();
        if (conflict != null && conflict.constraint() != null) {
          recordConstraintColumns(table, conflict.constraint());
        }
        if (conflict != null && conflict.update() != null) {
          require(Privilege.UPDATE, table);
        }
      }
      case BoundDml.Update _ -> require(Privilege.UPDATE, table);
      case BoundDml.Delete _ -> require(Privilege.DELETE, table);
      case BoundDml.Merge merge -> {
        for (BoundDml.Merge.When when : merge.whens()) {
          switch (when.action()) {
            case BoundDml.Merge.Nothing _ -> {
              // Needs only SELECT.
            }
            case BoundDml.Merge.Remove _ -> require(Privilege.DELETE, table);
            case BoundDml.Merge.Replace _ -> require(Privilege.UPDATE, table);
            case BoundDml.Merge.Add _ -> require(Privilege.INSERT, table);
          }
        }
      }
    }
    if (dml.reads()) {
      require(Privilege.SELECT, table);
    }
  }

  @Override
  public @Nullable Collation collation(List<String> name) {
    return catalog.collation(name);
  }

  @Override
  public String collationName(int oid) {
    return catalog.collationName(oid);
  }

  @Override
  public @Nullable Collation defaultCollation() {
    return catalog.defaultCollation();
  }

  @Override
  public @Nullable SqlType type(List<String> name) {
    SqlType type = catalog.type(name);
    namesRowType |= type != null && RowTypes.relation(type.oid()) != 0;
    return type;
  }

  /// Returns whether a name may have resolved to a table's row type.
  public boolean namesRowType() {
    return namesRowType;
  }

  @Override
  public List<io.halcyon.sql.function.Function> functions(List<String> name) {
    requireSchemaOf(name);
    return catalog.functions(name);
  }

  private void requireSchemaOf(List<String> function) {
    List<FunctionDescriptor> own = catalog.userFunctions(function);
    if (checksSchemas && !own.isEmpty() && !IdName.is(function.getLast())) {
      privilegeChecker.require(Privilege.USAGE, own.getFirst().schema());
    }
  }

  @Override
  public List<io.halcyon.sql.function.Function> overloads(List<String> name) {
    requireSchemaOf(name);
    return catalog.overloads(name, session.services().routineScope().runningFunction());
  }

  @Override
  public int schemaOf(io.halcyon.sql.function.Function function) {
    return catalog.schemaOf(function);
  }

  @Override
  public void chosen(io.halcyon.sql.function.Function function, Position at) {
    FunctionDescriptor resolved = catalog.snapshot().routines().of(function.id()).descriptor();
    if (checksSchemas && !at.stored()) {
      privilegeChecker.require(Privilege.USAGE, resolved.schema());
    }
    recordCall(resolved);
  }

  @Override
  public void aggregated(io.halcyon.sql.function.Function aggregate) {
    indirect.add(
        parts.attach(new IndirectAccess(privilegeChecker, Privilege.EXECUTE, aggregate.id())));
  }

  @Override
  public List<Operator> operators(List<String> schema, String symbol, boolean prefix) {
    return catalog.operators(schema, symbol, prefix);
  }

  @Override
  public CustomNames customNames() {
    return new CustomResolver(catalog, this::recordUse);
  }

  /// The reader of stored SQL needs no privileges on the schemas that it names.
  private void recordUse(CustomObject object, Position at) {
    for (int needed : object.needs()) {
      if (catalog.snapshot().find(needed) instanceof FunctionDescriptor function) {
        recordCall(function);
        if (object instanceof CastDescriptor cast && !at.stored()) {
          CastTrust.require(cast.id(), catalog.snapshot(), session);
        }
      }
    }
    if (!at.stored() && !(object instanceof CastDescriptor)) {
      privilegeChecker.require(Privilege.USAGE, object.namespace());
    }
  }

  @Override
  public boolean hasSchema(String name) {
    return catalog.hasSchema(name);
  }

  @Override
  public List<io.halcyon.sql.function.Function> functionsOfView(List<String> name) {
    catalog.userFunctions(name).stream().findFirst().ifPresent(this::recordCall);
    return catalog.functions(name);
  }

  @Override
  public @Nullable String partName(IdName part) {
    return catalog.partName(part);
  }

  @Override
  public ReferenceListener references() {
    return catalog.references();
  }
}
