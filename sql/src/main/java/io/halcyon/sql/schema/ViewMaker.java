package io.halcyon.sql.schema;

import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.bind.BoundQuery.OutputColumn;
import io.halcyon.sql.bind.QueryBinder;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.ViewDescriptor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.SqlState;
import io.halcyon.sql.role.ReadingGuard;
import io.halcyon.sql.session.SessionContext;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.Types;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/// `CREATE VIEW`.
record ViewMaker(Schema schema) {
  String create(TableStatement.CreateView create) {
    if (create.recursive() || create.checkOption() != TableStatement.CheckOption.NONE) {
      throw SqlError.unsupported("CREATE VIEW with RECURSIVE or CHECK OPTION", create.at());
    }
    if (create.query().changesRows()) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "views must not contain data-modifying statements in WITH");
    }
    Relation there = schema.view().find(create.name().parts());
    if (create.orReplace() && there != null && !(there instanceof ViewDescriptor)) {
      throw new SqlError(
          SqlState.WRONG_OBJECT_TYPE, "\"%s\" is not a view".formatted(there.name()));
    }
    ViewDescriptor replaced =
        create.orReplace() && there instanceof ViewDescriptor view ? view : null;
    SchemaDescriptor place =
        replaced == null
            ? schema.place(create.name(), create.persistence(), false)
            : (SchemaDescriptor) schema.snapshot().find(replaced.schema());
    ReadingGuard read = new ReadingGuard(schema.view(), schema.session()).withoutPolicies();
    List<OutputColumn> columns = QueryBinder.bind(create.query(), read, schema.session()).columns();
    List<String> names = Schema.names(columns, create.columns());
    if (read.readsTemporary()) {
      throw SqlError.unsupported("a view of a temporary table", create.at());
    }
    if (place == null) {
      throw new IllegalStateException("no schema");
    }
    if (replaced != null) {
      new Soundness(schema).requireReplaceable(replaced, names, columns, read.relations());
    }
    schema
        .transaction()
        .edit()
        .put(
            new ViewDescriptor(
                replaced == null ? schema.newId() : replaced.id(),
                place.id(),
                create.name().last(),
                names,
                columns.stream().map(column -> column.type().declaredOid()).toList(),
                columns.stream().map(OutputColumn::modifier).toList(),
                Texts.of(create.query(), schema.view()),
                read.relations(),
                read.names(),
                options(Map.of(), create.options(), false),
                null));
    return "CREATE VIEW";
  }

  /// `ALTER VIEW … SET (…)` and `RESET (…)`.
  void alter(ViewDescriptor view, AlterAction.Options action) {
    Map<String, Boolean> options = options(view.options(), action.options(), action.reset());
    schema.transaction().edit().put(view.with(options));
  }

  private static Map<String, Boolean> options(
      Map<String, Boolean> before, List<Option> said, boolean reset) {
    Map<String, Boolean> options = new HashMap<>(before);
    for (Option option : said) {
      String name = option.name();
      if (reset) {
        options.remove(name);
      } else if (name.equals(ViewDescriptor.BARRIER) || name.equals(ViewDescriptor.INVOKER)) {
        options.put(name, truth(option));
      } else if (name.equals("check_option")) {
        throw SqlError.unsupported("a view with CHECK OPTION", option.at());
      } else {
        throw new SqlError(
            SqlState.INVALID_PARAMETER_VALUE, "unrecognized parameter \"%s\"".formatted(name));
      }
    }
    return options;
  }

  private static boolean truth(Option option) {
    String text =
        switch (option.value()) {
          case null -> "true";
          case Option.Word(String word) -> word;
          case Option.Reserved(String word) -> word;
          case Option.Text(String written) -> written;
          case Option.Numeral(String digits) -> digits;
          case Option.TypeValue(TypeName word) -> word.name().last();
          default -> "";
        };
    return (Boolean) TextFormats.read(Types.BOOL, -1, text, SessionContext.FOR_TEXTS);
  }
}
