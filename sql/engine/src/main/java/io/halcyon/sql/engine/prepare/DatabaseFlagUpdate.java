package io.halcyon.sql.engine.prepare;

import io.halcyon.sql.ast.DataStatement;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.ddl.edit.ObjectLookup;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/// `UPDATE pg_database SET datistemplate = true WHERE datname = 'name'`, which stands for `ALTER
/// DATABASE`. Test tools and `pg_dump --clean --create` write it so. It may also set
/// `datallowconn`. No other DML on a system table is supported.
///
/// @param name a string literal, or the parameter `$1`
public record DatabaseFlagUpdate(Expression name, List<Option> options) {
  private static final Map<String, String> OPTIONS =
      Map.of("datistemplate", "is_template", "datallowconn", "allow_connections");

  /// Returns null for any other statement. Does not resolve the table's name.
  public static @Nullable DatabaseFlagUpdate of(DataStatement.Update update) {
    if (!update.table().name().last().equals("pg_database")
        || update.with() != null
        || !update.from().isEmpty()
        || !update.returning().isEmpty()
        || !(update.where()
            instanceof Expression.Binary(_, var operator, Expression.ColumnRef column, var name))
        || !operator.equals(OperatorName.of("="))
        || !column.parts().equals(List.of("datname"))
        || !(name instanceof Expression.StringLiteral
            || (name instanceof Expression.Parameter parameter && parameter.number() == 1))) {
      return null;
    }
    List<Option> options = new ArrayList<>();
    for (DataStatement.Assignment each : update.assignments()) {
      DataStatement.Target target = each.targets().getFirst();
      String option = OPTIONS.get(target.column());
      if (option == null
          || !target.path().isEmpty()
          || each.row()
          || !(each.value() instanceof Expression.BooleanLiteral(var at, boolean value))) {
        return null;
      }
      options.add(new Option(at, null, option, new Option.Text(Boolean.toString(value))));
    }
    return new DatabaseFlagUpdate(name, options);
  }

  /// Prepares an update as DDL; returns null unless it is one of these.
  static @Nullable PreparedStatement prepare(
      DataStatement.Update update,
      List<SqlType> declared,
      CatalogView view,
      SessionContext context) {
    DatabaseFlagUpdate flags = of(update);
    if (flags == null || !ObjectLookup.isSystemTable(view, update.table().name())) {
      return null;
    }
    List<SqlType> parameters = new ArrayList<>(declared);
    if (flags.name instanceof Expression.Parameter) {
      if (declared.isEmpty() || declared.equals(List.of(Types.UNKNOWN))) {
        parameters = List.of(Types.NAME);
      } else if (!List.of(Types.NAME, Types.TEXT, Types.VARCHAR).contains(declared.getFirst())) {
        return null;
      }
    }
    return new PreparedStatement(
        update,
        declared,
        view.snapshot(),
        PreparedStatement.BindingKey.of(context),
        parameters,
        List.of(),
        false,
        new PreparedStatement.OfDdl(update),
        List.of(),
        List.of(),
        List.of(),
        List.of());
  }

  /// Returns the statement that it stands for; null if the name is NULL.
  public ObjectStatement.@Nullable AlterDatabase asDdl(@Nullable Object[] parameters) {
    Object database =
        name instanceof Expression.StringLiteral literal ? literal.value() : parameters[0];
    return database == null
        ? null
        : new ObjectStatement.AlterDatabase(name.at(), database.toString(), options);
  }
}
