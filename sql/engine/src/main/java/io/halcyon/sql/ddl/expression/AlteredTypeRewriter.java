package io.halcyon.sql.ddl.expression;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Accessor;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.bound.RelationDescriptor;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.Position;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgcatalog.SystemTables;
import io.halcyon.sql.printer.Printer;
import io.halcyon.sql.printer.Spelling;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.RangeType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.TypeDetails;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Cut;
import io.halcyon.sql.value.Multirange;
import io.halcyon.sql.value.Range;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/// Rewrites the stored expressions and values of a table so that they keep their meaning after an
/// enum label is renamed, or a field is added, dropped or renamed.
public record AlteredTypeRewriter(CatalogSnapshot before, CatalogSnapshot after) {
  /// @param table must exist in both catalogs
  public TableDescriptor rewrite(TableDescriptor table) {
    TableDescriptor was = before.table(table.id());
    RelationDescriptor relation = was.relation(before.schemaName(was.schema()));
    RowExpressions old =
        RowExpressions.over(
            SystemTables.viewForStoredSql(before), SessionContext.FOR_TEXTS, relation);
    RowExpressions ofTriggers = old.ofTriggers(was.relation(""));
    TableDescriptor respelled =
        table.respelled(
            text -> rewrite(text, old, old::bind),
            text -> rewrite(text, ofTriggers, ofTriggers::condition));
    for (ColumnDescriptor column : was.columns()) {
      if (Lists.any(table.columns(), each -> each.id() == column.id())) {
        respelled = respelled.changing(column.id(), now -> rewrite(now, column.sqlType(), old));
      }
    }
    return respelled;
  }

  private ColumnDescriptor rewrite(ColumnDescriptor column, SqlType was, RowExpressions old) {
    String text = column.defaultText();
    String missing = column.missing();
    return column
        .withDefault(
            text == null
                ? null
                : rewrite(
                    text, old, value -> old.assigned(value, column.name(), was, column.modifier())),
            column.generated())
        .withMissing(
            missing == null || !was.isAlterable()
                ? missing
                : literal(
                    missing, was, TextFormats.read(was, -1, missing, SessionContext.FOR_TEXTS)));
  }

  /// @param binder binds the whole text against the old catalog
  private String rewrite(
      String text, RowExpressions parts, Function<Expression, BoundExpression> binder) {
    Expression written = StoredSql.parse(text);
    return StoredSql.print(written, new Respelling(binder.apply(written), parts));
  }

  /// Returns the text of a value under the new version of its type.
  private String literal(String written, SqlType was, Object value) {
    SqlType now = was.isAlterable() ? after.findType(was.oid()) : null;
    if (now == null) {
      return written;
    }
    String text = StoredSql.write(now, converted(value, was, now));
    return text.equals(StoredSql.write(was, value)) ? written : text;
  }

  private static Object converted(Object value, SqlType was, SqlType now) {
    if (!was.equals(now)) {
      throw SqlError.unsupported("changing the type of a field that a stored expression sets");
    }
    return switch (value) {
      case SqlArray(_, int[] lengths, int[] lowerBounds, var elements) -> {
        SqlType element = Types.elementOf(now);
        @Nullable Object[] changed = elements.clone();
        Arrays.setAll(changed, i -> orNull(elements[i], Types.elementOf(was), element));
        yield new SqlArray(element, lengths, lowerBounds, changed);
      }
      case Row row -> {
        @Nullable Object[] values = new @Nullable Object[now.fields().size()];
        for (int i = 0; i < values.length; i++) {
          TypeDetails.Field field = now.fields().get(i);
          int from = indexOf(field, was);
          values[i] =
              from < 0
                  ? null
                  : orNull(row.values()[from], was.fields().get(from).type(), field.type());
        }
        yield Row.of(now, values);
      }
      case Range range -> new Range(cut(range.lower(), was, now), cut(range.upper(), was, now));
      case Multirange(var parts) ->
          new Multirange(Lists.map(parts, part -> (Range) converted(part, was, now)));
      default -> value;
    };
  }

  private static @Nullable Object orNull(@Nullable Object value, SqlType was, SqlType now) {
    return value == null ? null : converted(value, was, now);
  }

  private static Cut cut(Cut cut, SqlType was, SqlType now) {
    return new Cut(
        orNull(cut.value(), RangeType.of(was).subtype(), RangeType.of(now).subtype()), cut.above());
  }

  /// Returns the index of a field in another version of its type; -1 if that version lacks it.
  private static int indexOf(TypeDetails.Field field, SqlType version) {
    return Lists.map(version.fields(), TypeDetails.Field::number).indexOf(field.number());
  }

  /// Serves one expression.
  private final class Respelling implements Spelling {
    private final Map<Integer, BoundExpression.Constant> constants;
    private final Map<Integer, SqlType> rowTypes = new HashMap<>();
    private final RowExpressions parts;
    // The replacements are printed with this spelling too, and must not be replaced again.
    private final Set<Expression> replacements = Collections.newSetFromMap(new IdentityHashMap<>());

    Respelling(BoundExpression bound, RowExpressions parts) {
      this.constants = StoredSql.constants(bound);
      this.parts = parts;
      addRowTypes(bound);
    }

    private void addRowTypes(BoundExpression bound) {
      if (bound instanceof BoundExpression.RowConstructor && bound.type().isComposite()) {
        rowTypes.put(bound.at().offset(), bound.type());
      }
      BoundTrees.children(bound).forEach(this::addRowTypes);
    }

    @Override
    public String literal(Position at, String value) {
      BoundExpression.Constant resolved = constants.get(at.offset());
      return resolved == null
          ? value
          : AlteredTypeRewriter.this.literal(
              value, resolved.type(), Objects.requireNonNull(resolved.value()));
    }

    @Override
    public @Nullable String insteadOf(Expression expression) {
      if (replacements.contains(expression)) {
        return null;
      }
      Expression changed =
          switch (expression) {
            case Expression.Row row -> withNewFields(row);
            case Expression.Indirection selection -> withNewNames(selection);
            default -> expression;
          };
      if (changed.equals(expression)) {
        return null;
      }
      replacements.add(changed);
      return Printer.print(changed, this);
    }

    private Expression withNewFields(Expression.Row row) {
      SqlType was = rowTypes.get(row.at().offset());
      SqlType now = was == null ? null : after.findType(was.oid());
      if (was == null || now == null || was.fields().size() != row.fields().size()) {
        return row;
      }
      List<Expression> fields = new ArrayList<>();
      for (TypeDetails.Field field : now.fields()) {
        int from = indexOf(field, was);
        fields.add(from < 0 ? new Expression.Null(row.at()) : row.fields().get(from));
      }
      return fields.equals(row.fields()) ? row : new Expression.Row(row.at(), fields, true);
    }

    private Expression withNewNames(Expression.Indirection selection) {
      List<Accessor> path = new ArrayList<>(selection.path());
      for (int i = 0; i < path.size(); i++) {
        if (path.get(i) instanceof Accessor.Field(String name)) {
          Expression row =
              i == 0
                  ? selection.base()
                  : new Expression.Indirection(
                      selection.at(), selection.base(), selection.path().subList(0, i));
          path.set(i, new Accessor.Field(newName(parts.bind(row).type(), name)));
        }
      }
      return new Expression.Indirection(selection.at(), selection.base(), path);
    }

    private String newName(SqlType was, String name) {
      SqlType now = was.isComposite() ? after.findType(was.oid()) : null;
      for (TypeDetails.Field field : was.fields()) {
        if (now != null && field.name().equals(name) && indexOf(field, now) >= 0) {
          return now.fields().get(indexOf(field, now)).name();
        }
      }
      return name;
    }
  }
}
