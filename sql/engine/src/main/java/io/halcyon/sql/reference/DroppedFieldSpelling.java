package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.RegclassIds;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.lexer.IdName;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.parser.ParserConfig;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.text.StableText;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Prints a stored expression without what its rows have for dropped fields. Immutable.
public record DroppedFieldSpelling(CatalogSnapshot catalog) implements Spelling {
  /// Returns a table whose defaults keep no value of a dropped field.
  public TableDescriptor inDefaultsOf(TableDescriptor table) {
    return (TableDescriptor)
        StoredTexts.rewritten(
            table,
            text ->
                text.kind() == StoredText.Kind.COLUMN_DEFAULT && text.hasIds()
                    ? print(text.sql())
                    : text.sql());
  }

  private String print(String stored) {
    Expression parsed = new Parser(ParserConfig.DEFAULT).expression(stored);
    String kept = Printer.print(parsed, this);
    return kept.equals(Printer.print(parsed))
        ? stored
        : RegclassIds.withStoredRelations(kept) + IdName.laterCastsOf(stored);
  }

  @Override
  public @Nullable String insteadOf(Expression expression) {
    SqlType type = typeOf(expression);
    if (type == null) {
      return null;
    }
    Expression kept =
        expression instanceof Expression.TypedLiteral literal
            ? new Expression.TypedLiteral(
                literal.at(),
                literal.type(),
                literal.valueAt(),
                StableText.write(type, StableText.read(type, literal.value())))
            : withoutDropped((Expression.Call) expression, type);
    return kept.equals(expression) ? null : Printer.print(kept, this);
  }

  private static Expression withoutDropped(Expression.Call constructor, SqlType type) {
    List<Integer> numbers = Lists.map(type.fields(), TypeDetails.Field::number);
    List<Expression> fields =
        Lists.filter(
            constructor.arguments().values(),
            each ->
                each instanceof Expression.NamedArgument field
                    && numbers.contains(IdName.required(field.name()).part()));
    return new Expression.Call(
        constructor.at(),
        constructor.function(),
        new Expression.Arguments(Expression.CallQuantifier.NONE, fields, false, List.of(), false),
        null,
        null);
  }

  /// Returns null unless an expression is a value or a constructor that has its fields by number.
  private @Nullable SqlType typeOf(Expression expression) {
    String name =
        switch (expression) {
          case Expression.TypedLiteral literal -> literal.type().name().last();
          case Expression.Call call -> call.function().last();
          default -> "";
        };
    return IdName.is(name, IdName.Kind.VALUE) || IdName.is(name, IdName.Kind.CONSTRUCTOR)
        ? catalog.findType(IdName.required(name).id())
        : null;
  }
}
