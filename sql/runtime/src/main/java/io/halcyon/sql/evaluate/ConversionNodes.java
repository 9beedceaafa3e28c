package io.halcyon.sql.evaluate;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.PhysicalType;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.Row;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// Nodes for conversions that are not function calls.
final class ConversionNodes {
  private static final int ROW_DEPTH_MAX = 1_000;

  private ConversionNodes() {}

  /// A binary coercion. Between `integer` and `oid` the physical type changes.
  static Node relabel(Node operand, SqlType from, SqlType to) {
    if (from.isArray() && to.isArray()) {
      SqlType element = io.halcyon.sql.type.Types.elementOf(to);
      return mapped(
          operand,
          PhysicalType.OBJECT,
          (value, _) -> {
            SqlArray array = (SqlArray) value;
            return new SqlArray(element, array.lengths(), array.lowerBounds(), array.elements());
          });
    }
    if (from.physicalType() == to.physicalType()) {
      return operand;
    }
    return mapped(
        operand,
        to.physicalType(),
        (value, _) ->
            switch (value) {
              case Integer number -> number & 0xffff_ffffL;
              case Long number -> number.intValue();
              default -> value;
            });
  }

  static Node throughText(Node operand, SqlType from, SqlType to) {
    return mapped(
        operand,
        to.physicalType(),
        (value, context) -> {
          String text = TextFormats.write(from, value, context.session());
          return TextFormats.read(to, -1, text, context.session());
        });
  }

  static Node checked(Node operand, DomainCheck check) {
    return (batch, context) -> {
      Vector values = operand.evaluate(batch, context);
      check.require(values, batch.size(), context);
      return values;
    };
  }

  /// Converts one value.
  private interface Change {
    Object apply(Object value, EvaluationContext context);
  }

  private static Node mapped(Node operand, PhysicalType physicalType, Change change) {
    return (batch, context) -> {
      Vector values = operand.evaluate(batch, context);
      VectorBuilder result = new VectorBuilder(physicalType, batch.size());
      for (int row = 0; row < batch.size(); row++) {
        @Nullable Object value = values.get(row);
        result.add(value == null ? null : change.apply(value, context));
      }
      return result.build();
    };
  }

  static Node row(List<Node> fields, List<String> names, List<SqlType> types) {
    // Only the type `record` lets a recursive query or a loop nest rows without bound.
    boolean nests =
        Lists.any(
            types, type -> (type.isArray() ? Types.elementOf(type) : type).equals(Types.RECORD));
    return (batch, context) -> {
      List<Vector> values = fields.stream().map(field -> field.evaluate(batch, context)).toList();
      VectorBuilder result = new VectorBuilder(PhysicalType.OBJECT, batch.size());
      for (int row = 0; row < batch.size(); row++) {
        @Nullable Object[] here = new @Nullable Object[values.size()];
        for (int i = 0; i < here.length; i++) {
          here[i] = values.get(i).get(row);
        }
        if (nests) {
          requireShallow(here, 1);
        }
        result.add(new Row(names, types, here));
      }
      return result.build();
    };
  }

  private static void requireShallow(@Nullable Object[] values, int depth) {
    if (depth > ROW_DEPTH_MAX) {
      throw SqlError.tooDeep()
          .withDetail("Rows can be nested %d deep at most.".formatted(ROW_DEPTH_MAX));
    }
    for (Object value : values) {
      if (value instanceof Row row) {
        requireShallow(row.values(), depth + 1);
      } else if (value instanceof SqlArray array) {
        requireShallow(array.elements(), depth + 1);
      }
    }
  }

  static Node elements(Node operand, SqlType from, SqlType to, Node element) {
    return mapped(
        operand,
        PhysicalType.OBJECT,
        (value, context) -> {
          SqlArray array = (SqlArray) value;
          VectorBuilder builder = new VectorBuilder(from.physicalType(), array.size());
          for (@Nullable Object each : array.elements()) {
            builder.add(each);
          }
          Vector converted =
              element.evaluate(new Batch(array.size(), List.of(builder.build())), context);
          @Nullable Object[] elements = new @Nullable Object[array.size()];
          for (int i = 0; i < elements.length; i++) {
            elements[i] = converted.get(i);
          }
          return new SqlArray(to, array.lengths(), array.lowerBounds(), elements);
        });
  }
}
