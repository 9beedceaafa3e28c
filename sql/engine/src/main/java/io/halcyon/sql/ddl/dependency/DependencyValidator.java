package io.halcyon.sql.ddl.dependency;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundQuery;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor.Reach;
import io.halcyon.sql.catalog.PinnedFunctions;
import io.halcyon.sql.catalog.Reference;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.reference.TextBinder;
import io.halcyon.sql.table.TableLayout;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeNames;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Rejects DDL that would break dependent objects. If a stored expression or query no longer bound,
/// its table or view could not even be read.
public record DependencyValidator(CatalogEditor editor) {
  /// Requires that all stored SQL that bound in the earlier catalog still binds, and that new
  /// stored SQL binds too.
  ///
  /// @throws SqlError 2BP01 if it does not
  public void validate(CatalogSnapshot before, List<DescriptorDiff> differences) {
    CatalogSnapshot after = editor.snapshot();
    String outdated = new PinnedFunctions(before).outdatedIn(after);
    if (outdated != null) {
      throw new SqlError(
              SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
              "cannot change a function whose results are stored in " + outdated)
          .withDetail(
              "This also applies to functions that it may call, and to new overloads of them.")
          .withHint(
              "Drop the dependent object first and recreate it afterwards, or use another "
                  + "function name.");
    }
    for (DescriptorDiff change : differences) {
      if (change.oldDescriptor() instanceof TableDescriptor was
          && change.newDescriptor() instanceof TableDescriptor is
          && was.primary().id() != is.primary().id()) {
        requireNoGroupingBy(was, before, after);
      }
    }
    for (Descriptor now : toRebind(differences)) {
      Descriptor old = before.find(now.id());
      SqlError broken = bindError(now, after);
      if (broken == null && !after.routines().isEmpty() && now instanceof TableDescriptor table) {
        requireFunctionsPinnable(table, after);
      }

      if (broken != null && (old == null || bindError(old, before) == null)) {
        throw new SqlError(
                SqlState.DEPENDENT_OBJECTS_STILL_EXIST,
                "cannot make this change because \"%s\" depends on what it removes"
                    .formatted(now.name()))
            .withDetail("Its definition would fail with: " + broken.message())
            .withHint("Drop the dependent object first and recreate it afterwards.");
      }
    }
  }

  /// Requires that the SQL which grouped a table by its former primary key binds without it.
  private void requireNoGroupingBy(
      TableDescriptor old, CatalogSnapshot before, CatalogSnapshot after) {
    String key = editor.names().part("constraint", old.primary().name(), old);
    List<String> lines = new ArrayList<>();
    for (StoredText text : after.references().textsUsing(old.id())) {
      if (Lists.any(before.references().of(text), each -> each.kind() == Reference.Kind.PRIMARY_KEY)
          && TextBinder.bind(text, after).error() != null) {
        lines.add(editor.names().of(text.owner()) + " depends on " + key);
      }
    }
    if (!lines.isEmpty()) {
      throw DdlErrors.hasDependents(key, lines);
    }
  }

  /// Returns the objects whose stored SQL may bind differently after the given changes.
  private Collection<Descriptor> toRebind(List<DescriptorDiff> differences) {

    if (!Lists.any(
        differences,
        each ->
            affectsStoredSql(each.oldDescriptor(), each.newDescriptor())
                || affectsViews(each.oldDescriptor(), each.newDescriptor()))) {
      return DescriptorDiff.written(differences);
    }
    return new Dependents(editor.snapshot())
        .transitive(
            differences.stream()
                .flatMap(DescriptorDiff::versions)
                .filter(each ->
                    each instanceof Relation
                        || each instanceof UserDefinedType
                        || each instanceof FunctionDescriptor)
                .toList());
  }

  /// Any stored SQL may reference a type or a function, and any view with `GROUP BY` may rely on a
  /// primary key.
  private static boolean affectsStoredSql(@Nullable Descriptor old, @Nullable Descriptor now) {
    return switch (old) {
      case UserDefinedType was -> !was.equals(now);
      case FunctionDescriptor was ->
          now instanceof FunctionDescriptor is && !was.parameters().equals(is.parameters());

      case TableDescriptor was when now instanceof TableDescriptor is ->
          was.hasPrimaryKey() && was.primary().id() != is.primary().id();
      case null, default -> false;
    };
  }

  /// A view may name a table's row type, or get it from a function or a column.
  private boolean affectsViews(@Nullable Descriptor old, @Nullable Descriptor now) {
    return old instanceof Relation
        && now instanceof Relation is
        && (!editor.snapshot().tablesUsing(now).isEmpty()
            || editor.snapshot().references().namesType(is.id())
            || Lists.any(
                editor.snapshot().dependents(is.id()),
                each ->
                    each instanceof FunctionDescriptor function
                        && function.relations().contains(is.id())));
  }

  @Nullable SqlError bindError(Descriptor object, CatalogSnapshot catalog) {
    try {
      if (object instanceof TableDescriptor table) {
        var _ = layout(table, catalog);
        var _ = new DependentPolicies(editor).bind(table, catalog);
      }
      if (object instanceof Relation view && view.query() != null) {
        var _ = bind(view, catalog);
      }
      return null;
    } catch (SqlError e) {
      return e;
    }
  }

  /// Returns the layout of a table as any router would compute it.
  public static TableLayout layout(TableDescriptor table, CatalogSnapshot catalog) {
    SessionContext session = SessionContext.FOR_TEXTS;
    CatalogView names = SystemTables.viewForStoredSql(catalog);
    RelationDescriptor relation = table.relation(catalog.schemaName(table.schema()));
    return TableLayout.of(table, RowExpressions.over(names, session, relation), session, catalog);
  }

  private void requireFunctionsPinnable(TableDescriptor table, CatalogSnapshot catalog) {
    // Binding refuses what a table's expressions must not call.
    var _ = layout(table, catalog);
    for (FunctionDescriptor function : new PinnedFunctions(catalog).of(table)) {
      // Other sessions cannot see a temporary table, and might replace the function.
      if (table.temporary()) {
        throw SqlError.unsupported(
            "a user-defined function in an index or a generated column of a temporary table");
      }
      // Neither dynamic SQL (`EXECUTE`) nor the columns of a table's row type can be pinned.
      if (function.reach() == Reach.WRITES || !function.relations().isEmpty()) {
        throw SqlError.unsupported(
            "an index or a generated column that calls function \"%s\", which has rows of a table, or seems to change or execute something,"
                .formatted(function.name()));
      }
    }
  }

  /// Binds a view's query. Other objects that it names, such as a sequence, are resolved as they
  /// would be for a reader of the view.
  public BoundQuery bind(Relation view, CatalogSnapshot catalog) {
    CatalogView along =
        new CatalogView(catalog, editor.session().searchPath(), SystemTables.byName());
    Query query = (Query) Parser.stored(String.valueOf(view.query()));
    return QueryBinder.bind(query, along.inside(view), editor.session());
  }

  /// Requires that a view's new query is compatible for the view's existing readers.
  ///
  /// @param uses the relations that the new query references
  public void requireReplaceable(
      ViewDescriptor view, List<String> names, List<OutputColumn> columns, List<Integer> uses) {
    if (columns.size() < view.columns().size()) {
      throw new SqlError(SqlState.INVALID_TABLE_DEFINITION, "cannot drop columns from view");
    }
    for (int i = 0; i < view.columns().size(); i++) {
      String name = view.columns().get(i);
      if (!name.equals(names.get(i))) {
        throw new SqlError(
            SqlState.INVALID_TABLE_DEFINITION,
            "cannot change name of view column \"%s\" to \"%s\"".formatted(name, names.get(i)));
      }
      SqlType type = editor.snapshot().type(view.types().get(i));
      int modifier = view.modifiers().get(i);
      OutputColumn now = columns.get(i);
      // Earlier releases stored a table's row type as `record`.
      boolean typedSince = type.equals(Types.RECORD) && now.type().isComposite();
      if ((!type.equals(now.type()) && !typedSince) || modifier != now.modifier()) {
        throw new SqlError(
            SqlState.INVALID_TABLE_DEFINITION,
            "cannot change data type of view column \"%s\" from %s to %s"
                .formatted(
                    name,
                    TypeNames.display(type, modifier),
                    TypeNames.display(now.type(), now.modifier())));
      }
      if (!view.typeOf(i, editor.snapshot()).collatesLike(now.type())) {
        throw new SqlError(
            SqlState.INVALID_TABLE_DEFINITION,
            "cannot change collation of view column \"%s\"".formatted(name));
      }
    }
    if (reachesView(uses, view.id())) {
      throw new SqlError(
          SqlState.INVALID_OBJECT_DEFINITION,
          "infinite recursion detected in rules for relation \"%s\"".formatted(view.name()));
    }
  }

  private boolean reachesView(List<Integer> relations, int view) {
    return relations.stream()
        .anyMatch(id ->
            id == view
                || (editor.snapshot().find(id) instanceof ViewDescriptor other
                    && reachesView(other.uses(), view)));
  }
}
