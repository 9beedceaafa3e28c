package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.Persistence;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TableStatement.CheckOption;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.bind.UpdatableViews;
import io.halcyon.sql.bound.BoundQuery.OutputColumn;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.ddl.dependency.DependencyValidator;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.edit.ColumnRules;
import io.halcyon.sql.ddl.edit.DdlErrors;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.ddl.edit.RelationSchemas;
import io.halcyon.sql.ddl.expression.StoredCollations;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.ddl.storage.StorageParameter;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.lexer.QuotedName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.text.scalar.BooleanText;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// Executes `CREATE VIEW` and changes view options.
public record CreateViewExecutor(CatalogEditor editor) {
  public String create(TableStatement.CreateView create) {
    Query query = create.recursive() ? recursion(create) : create.query();
    if (create.query().changesRows()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "views must not contain data-modifying statements in WITH");
    }

    DmlPrivilegeChecker dmlChecker =
        new DmlPrivilegeChecker(editor.view(), editor.session()).withoutPolicies();

    List<OutputColumn> columns = QueryBinder.bind(query, dmlChecker, editor.session()).columns();
    List<String> names = ColumnRules.columnNames(columns, create.columns());
    for (int i = 0; i < names.size(); i++) {
      ColumnRules.requireNoPseudoType(columns.get(i).type(), names.get(i));
    }
    String text = StoredSql.ofQuery(query, editor.view(), editor.session());
    SchemaDescriptor place = place(create, dmlChecker.readsTemporary());
    ViewDescriptor replaced = replaced(create, place);
    boolean checks = create.checkOption() != CheckOption.NONE;
    if (checks && Lists.any(create.options(), each -> each.name().equals(ViewDescriptor.CHECK))) {
      throw new SqlError(
          SqlState.INVALID_PARAMETER_VALUE, "parameter \"check_option\" specified more than once");
    }
    ViewDescriptor created =
        new ViewDescriptor(
            replaced == null ? editor.newId() : replaced.id(),
            place.id(),
            create.name().last(),
            names,
            columns.stream().map(column -> column.type().declaredOid()).toList(),
            columns.stream().map(OutputColumn::modifier).toList(),
            text,
            dmlChecker.relations(),
            Map.of(),
            Map.of(),
            checks ? create.checkOption() : null,
            replaced == null ? null : replaced.comment(),
            replaced == null ? List.of() : replaced.triggers(),
            new StoredCollations(editor.view()).ofView(names, columns),
            replaced == null ? Map.of() : replaced.columnComments());
    if (replaced != null) {
      new DependencyValidator(editor).requireReplaceable(replaced, names, columns, created.uses());
    }
    put(with(created, create.options(), false));
    return "CREATE VIEW";
  }

  private SchemaDescriptor place(TableStatement.CreateView create, boolean readsTemporary) {
    if (readsTemporary && create.persistence() != Persistence.TEMPORARY) {
      editor.notice("view \"%s\" will be a temporary view".formatted(create.name().last()));
    }
    try {
      return new RelationSchemas(editor)
          .schemaFor(create.name(), readsTemporary ? Persistence.TEMPORARY : create.persistence());
    } catch (SqlError e) {
      throw e.withoutPosition();
    }
  }

  /// Returns the view that the new one replaces, or null if the name is unused.
  private @Nullable ViewDescriptor replaced(
      TableStatement.CreateView create, SchemaDescriptor place) {
    String name = create.name().last();
    Relation there = create.orReplace() ? editor.snapshot().relation(place.id(), name) : null;
    if (there instanceof ViewDescriptor view) {
      return view;
    }
    if (there != null) {
      throw new SqlError(SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a view".formatted(name));
    }
    if (editor.snapshot().isNameTaken(place.id(), name)) {
      throw DdlErrors.duplicateRelation(name);
    }
    return null;
  }

  /// Returns `WITH RECURSIVE name (columns) AS (query) SELECT columns FROM name`.
  private static Query recursion(TableStatement.CreateView create) {
    String name = create.name().last();
    Query all =
        (Query)
            Parser.parse(
                    "SELECT %s FROM %s"
                        .formatted(
                            String.join(", ", Lists.map(create.columns(), QuotedName::of)),
                            QuotedName.of(name)))
                .getFirst();
    var itself =
        new Query.CommonTable(
            create.at(), name, create.columns(), null, create.query(), null, null);
    return new Query(
        create.at(),
        new Query.With(create.at(), true, List.of(itself)),
        all.body(),
        List.of(),
        null,
        List.of());
  }

  /// Executes `ALTER VIEW … SET (…)` and `RESET (…)`.
  public void alter(ViewDescriptor view, AlterAction.Options action) {
    put(with(view, action.options(), action.reset()));
  }

  private void put(ViewDescriptor view) {
    editor.transaction().edit().put(view);
    String unfit =
        view.check() == null
            ? null
            : UpdatableViews.unfitForChecks(
                editor.snapshot().described(view), editor.view(), editor.session());
    if (unfit != null) {
      throw new SqlError(
              SqlState.FEATURE_NOT_SUPPORTED,
              "WITH CHECK OPTION is supported only on automatically updatable views")
          .withHint(unfit);
    }
  }

  private static ViewDescriptor with(ViewDescriptor view, List<Option> given, boolean reset) {
    Map<String, Boolean> options = new HashMap<>(view.options());
    CheckOption check = view.check();
    if (reset) {
      StorageParameter.requireNoValues(given);
    } else {
      StorageParameter.require(
          Lists.filter(given, option -> !option.name().equals(ViewDescriptor.CHECK)),
          List.of(
              StorageParameter.bool(ViewDescriptor.BARRIER),
              StorageParameter.bool(ViewDescriptor.INVOKER)));
    }
    for (Option option : given) {
      String name = option.name();
      if (name.equals(ViewDescriptor.CHECK)) {
        check = reset ? null : check(OptionText.of(option));
      } else if (reset) {
        options.remove(name);
      } else {
        options.put(name, BooleanText.read(OptionText.of(option)));
      }
    }
    return view.with(options, check);
  }

  private static CheckOption check(String text) {
    return switch (text.toLowerCase(Locale.ROOT)) {
      case "local" -> CheckOption.LOCAL;
      case "cascaded" -> CheckOption.CASCADED;
      default ->
          throw new SqlError(
                  SqlState.INVALID_PARAMETER_VALUE,
                  "invalid value for enum option \"check_option\": " + text)
              .withDetail("Valid values are \"local\" and \"cascaded\".");
    };
  }
}
