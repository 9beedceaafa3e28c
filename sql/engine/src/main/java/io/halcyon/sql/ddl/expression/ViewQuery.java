package io.halcyon.sql.ddl.expression;

import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.OperatorName;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.Query;
import io.halcyon.sql.ast.TypeName;
import io.halcyon.sql.auth.check.DmlPrivilegeChecker;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.CatalogView;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.pgcatalog.deparse.DdlDeparser;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.reference.ObjectLiterals;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Prints a view's query in stored form (see {@link StoredSql}). Names and time literals keep the
/// meaning that they had for the author, regardless of a reader's settings.
///
/// @param calls see {@link DmlPrivilegeChecker#calls}
public record ViewQuery(
    ResolvedLiterals literals,
    Map<Integer, Integer> calls,
    StoredOperators operators,
    CatalogView view)
    implements Spelling {
  /// Returns the text of a query that has been bound.
  public static String text(
      Query written,
      ResolvedLiterals literals,
      DmlPrivilegeChecker dmlChecker,
      CatalogView view,
      SessionContext session) {
    StoredOperators operators = new StoredOperators(dmlChecker.chosenOperators(), view.snapshot());
    String text =
        Printer.print(written, new ViewQuery(literals, dmlChecker.calls(), operators, view));
    operators.requireAllWritten();
    return TableNameDisambiguator.disambiguate(text, view, session);
  }

  @Override
  public OperatorName operator(OperatorName name, Position at) {
    return operators.qualified(name, at);
  }

  @Override
  public String literal(Position at, String value) {
    for (BoundExpression.Constant each : literals.all(at, value)) {
      String searchObject = StoredSql.searchObjectName(each, view);
      if (searchObject != null) {
        return searchObject;
      }
      String typeOrFunction = ObjectLiterals.of(each, view.snapshot());
      if (typeOrFunction != null) {
        return typeOrFunction;
      }
    }
    long index = regclass(at, value);
    if (index != 0) {
      // An index has no descriptor whose id a restore would renumber, so it is named.
      return Objects.requireNonNullElse(
          DdlDeparser.nameOfIndex(index, List.of(), view.snapshot()), value);
    }
    List<String> times =
        literals.all(at, value).stream()
            .filter(each -> StoredSql.isTime(each.type()))
            .map(each -> StoredSql.write(each.type(), Objects.requireNonNull(each.value())))
            .distinct()
            .toList();
    return times.size() == 1 ? times.getFirst() : value;
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    long oid =
        switch (expression) {
          case Expression.StringLiteral(Position at, String value) -> regclass(at, value);
          case Expression.TypedLiteral literal when isRegclass(literal.type()) ->
              regclass(literal.valueAt(), literal.value());
          case Expression.Cast(_, Expression.StringLiteral literal, TypeName type)
              when isRegclass(type) ->
              regclass(literal.at(), literal.value());
          default -> 0;
        };
    Descriptor found = view.snapshot().find((int) oid);
    return found instanceof Relation relation && !SchemaDescriptor.isTemporary(found)
        ? RegclassIds.mention(relation.id())
        : null;
  }

  private static boolean isRegclass(TypeName type) {
    return type.name().last().equals(Types.REGCLASS.name());
  }

  /// Returns the OID that a literal stands for; 0 unless it is a `regclass`.
  private long regclass(Position at, String value) {
    return Types.REGCLASS.equals(literals.type(at, value))
            && literals.all(at, value).getFirst().value() instanceof Long oid
        ? oid
        : 0;
  }

  @Override
  public QualifiedName collation(QualifiedName name) {
    return StoredCollations.withSchema(name, view);
  }

  @Override
  public QualifiedName type(QualifiedName name) {
    SqlType type = view.type(name.parts());
    Descriptor definer = type == null ? null : view.snapshot().definerOf(type.declaredOid());
    return definer instanceof Relation table && !SchemaDescriptor.isTemporary(definer)
        ? new QualifiedName(
            name.at(), List.of(view.snapshot().schemaName(table.schema()), name.last()))
        : StoredSql.withSchema(name, view);
  }

  @Override
  public QualifiedName function(QualifiedName name) {
    return StoredSql.functionWithSchema(name, calls, view);
  }
}
