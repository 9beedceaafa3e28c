package io.halcyon.sql.ddl.edit;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.AlterAction;
import io.halcyon.sql.ast.Constraint;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.Statement;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Recognizes, before it is bound, an `ALTER TABLE` that needs no pass over the rows. The table's
/// size then does not matter. The answer decides only when the table is locked, and is no wherever
/// it would depend on binding. Stateless.
public final class CatalogOnlyActions {
  private CatalogOnlyActions() {}

  /// @param table the table that the statement alters
  public static boolean areAllOf(Statement statement, TableDescriptor table, CatalogView view) {
    return statement instanceof TableStatement.AlterTable alter
        && alter.actions().stream().allMatch(action -> isCatalogOnly(action, table, view));
  }

  private static boolean isCatalogOnly(
      AlterAction action, TableDescriptor table, CatalogView view) {
    return switch (action) {
      case AlterAction.AddColumn add -> hasOneValue(add.column(), view);
      case AlterAction.DropColumn drop -> !isInPrimaryKey(table.column(drop.name()), table);
      case AlterAction.ColumnChange change ->
          !change.action().equals("SET NOT NULL") || isNotNull(table.column(change.column()));
      case AlterAction.AddConstraint(_, Constraint constraint) ->
          constraint.attributes().notValid();
      case AlterAction.DropConstraint drop -> !drop.name().equals(table.primary().name());
      case AlterAction.Simple simple ->
          simple.action().matches(".* (TRIGGER.*|ROW LEVEL SECURITY)|REPLICA IDENTITY.*");
      case AlterAction.SetDefault _,
          AlterAction.AddIdentity _,
          AlterAction.AlterIdentity _,
          AlterAction.AlterConstraint _,
          AlterAction.SetOwner _ ->
          true;
      case AlterAction.SetType _,
          AlterAction.Options _,
          AlterAction.AttachPartition _,
          AlterAction.AddAttribute _,
          AlterAction.NumberedStatistics _ ->
          false;
    };
  }

  private static boolean isInPrimaryKey(@Nullable ColumnDescriptor column, TableDescriptor table) {
    return column != null
        && (table.primary().columns().contains(column.id())
            || table.primary().include().contains(column.id()));
  }

  private static boolean isNotNull(@Nullable ColumnDescriptor column) {
    return column != null && column.notNull();
  }

  /// Returns whether all existing rows get one value, which no constraint can refuse.
  private static boolean hasOneValue(TableStatement.Column column, CatalogView view) {
    TypeName type = column.type();
    if (type == null
        || type.name().last().contains("serial")
        || view.userType(type.name().parts()) instanceof DomainDescriptor) {
      return false;
    }
    List<Constraint.Body> bodies = Lists.map(column.constraints(), Constraint::body);
    boolean isNull =
        !Lists.any(
            bodies,
            body ->
                body instanceof Constraint.DefaultValue(Expression value)
                    && !(value instanceof Expression.Null));
    return bodies.stream()
        .allMatch(body ->
            switch (body) {
              case Constraint.DefaultValue(Expression value) -> isConstant(value);
              case Constraint.Nullability(boolean nullable) -> nullable || !isNull;
              case Constraint.ForeignKey _ -> isNull;
              case Constraint.Collation _ -> true;
              case Constraint.Check _,
                  Constraint.Key _,
                  Constraint.Exclusion _,
                  Constraint.Generated _,
                  Constraint.Identity _ ->
                  false;
            });
  }

  private static boolean isConstant(Expression value) {
    return switch (value) {
      case Expression.Constant _, Expression.ContextValue _ -> true;
      case Expression.Cast cast -> cast.operand() instanceof Expression.StringLiteral;
      case Expression.Call call ->
          call.function().parts().equals(List.of("now")) && call.arguments().values().isEmpty();
      default -> false;
    };
  }
}
