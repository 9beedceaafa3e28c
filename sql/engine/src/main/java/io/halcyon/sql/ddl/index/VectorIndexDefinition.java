package io.halcyon.sql.ddl.index;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.ast.IndexElement;
import io.halcyon.sql.ast.Option;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.OperatorClass;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.VectorIndexOptions;
import io.halcyon.sql.catalog.VectorIndexOptions.Method;
import io.halcyon.sql.catalog.VectorIndexOptions.Parameter;
import io.halcyon.sql.ddl.edit.OptionText;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.plan.logical.Conjuncts;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Checks `CREATE INDEX … USING hnsw` and `USING ivfflat`.
record VectorIndexDefinition(TableStatement.CreateIndex create, Method method) {
  /// Returns the index's one part with its operator class and options.
  IndexDescriptor.Part part(
      IndexDescriptor.Part plain, TableDescriptor table, RowExpressions expressions) {
    IndexElement element = create.elements().getFirst();
    BoundExpression value = expressions.bind(element.expression());
    if (value.type().equals(Types.VECTOR)) {
      requireDimensions(value.modifier());
    }
    List<Integer> columns =
        Conjuncts.columns(value).stream().mapToObj(each -> table.columns().get(each).id()).toList();
    return plain.clustered(
        operatorClass(element, value.type()),
        new VectorIndexOptions(method, parameters(), columns));
  }

  static void requireDimensions(int modifier) {
    if (modifier < 0) {
      throw new SqlError(SqlState.INVALID_PARAMETER_VALUE, "column does not have dimensions");
    }
  }

  private OperatorClass operatorClass(IndexElement element, SqlType type) {
    QualifiedName name = element.operatorClass();
    if (name == null) {
      if (method == Method.IVFFLAT && type.equals(Types.VECTOR)) {
        return OperatorClass.VECTOR_L2_OPS;
      }
      throw new SqlError(
              SqlState.UNDEFINED_OBJECT,
              "data type %s has no default operator class for access method \"%s\""
                  .formatted(type, method.sqlName()))
          .withHint("Name one after the column, such as vector_l2_ops or vector_cosine_ops.");
    }
    return Arrays.stream(OperatorClass.values())
        .filter(each -> method.supports(each) && each.sqlName().equals(name.last()))
        .findAny()
        .orElseThrow(() ->
            new SqlError(
                SqlState.UNDEFINED_OBJECT,
                "operator class \"%s\" does not exist for access method \"%s\""
                    .formatted(name.last(), method.sqlName())));
  }

  private Map<String, Integer> parameters() {
    Map<String, Integer> given = new LinkedHashMap<>();
    for (Option option : create.parameters().options()) {
      Parameter parameter =
          VectorIndexOptions.PARAMETERS.stream()
              .filter(each -> each.method() == method && each.name().equals(option.name()))
              .findAny()
              .orElseThrow(
                  () -> invalid("unrecognized parameter \"%s\"".formatted(option.name()), option));
      if (given.put(option.name(), value(option, parameter)) != null) {
        throw invalid("parameter \"%s\" specified more than once".formatted(option.name()), option);
      }
    }
    return given;
  }

  private static int value(Option option, Parameter parameter) {
    String text = OptionText.of(option);
    if (!text.matches("[+-]?[0-9]{1,9}")) {
      throw invalid(
          "invalid value for integer option \"%s\": %s".formatted(option.name(), text), option);
    }
    int value = Integer.parseInt(text);
    if (value < parameter.min() || value > parameter.max()) {
      throw invalid(
              "value %d out of bounds for option \"%s\"".formatted(value, option.name()), option)
          .withDetail(
              "Valid values are between \"%d\" and \"%d\"."
                  .formatted(parameter.min(), parameter.max()));
    }
    return value;
  }

  private static SqlError invalid(String message, Option option) {
    return new SqlError(SqlState.INVALID_PARAMETER_VALUE, message, option.at());
  }
}
