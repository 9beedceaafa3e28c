package io.halcyon.sql.evaluate;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.type.Domain;
import io.halcyon.sql.value.Batch;
import io.halcyon.sql.value.BooleanVector;
import io.halcyon.sql.value.SqlArray;
import io.halcyon.sql.value.Vector;
import io.halcyon.sql.value.VectorBuilder;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/// Checks values against a domain's `NOT NULL` and `CHECK` constraints. Used for one statement.
public final class DomainCheck {
  private final Domain domain;
  private final boolean ofElements;
  private final List<CompiledExpression> conditions;

  /// @param conditions the domain's checks, in its order, over a row whose only column is the value
  public DomainCheck(Domain domain, List<BoundExpression> conditions) {
    this.domain = Objects.requireNonNullElse(domain.element(), domain);
    this.ofElements = domain.element() != null;
    this.conditions =
        conditions.stream().map(condition -> CompiledExpression.of(condition, 1)).toList();
  }

  /// @throws SqlError 23502 or 23514 if a value violates a constraint
  public void require(Vector values, int size, EvaluationContext context) {
    if (!ofElements) {
      requireEach(values, size, context);
      return;
    }
    for (int row = 0; row < size; row++) {
      if (values.get(row) instanceof SqlArray array) {
        VectorBuilder elements =
            new VectorBuilder(array.elementType().physicalType(), array.size());
        array.list().forEach(elements::add);
        requireEach(elements.build(), array.size(), context);
      }
    }
  }

  private void requireEach(Vector values, int size, EvaluationContext context) {
    if (domain.notNull()) {
      for (int row = 0; row < size; row++) {
        if (values.isNull(row)) {
          throw error(
              SqlState.NOT_NULL_VIOLATION,
              "domain %s does not allow null values".formatted(name(context)),
              null);
        }
      }
    }
    Batch rows = new Batch(size, List.of(values));
    for (int i = 0; i < conditions.size(); i++) {
      BooleanVector met = (BooleanVector) conditions.get(i).evaluate(rows, context);
      for (int row = 0; row < size; row++) {
        if (!met.isNull(row) && !met.values()[row]) {
          String check = domain.checks().get(i).name();
          throw error(
              SqlState.CHECK_VIOLATION,
              "value for domain %s violates check constraint \"%s\""
                  .formatted(name(context), check),
              check);
        }
      }
    }
  }

  private String name(EvaluationContext context) {
    return context.session().searchPath().contains(domain.schema())
        ? domain.name()
        : domain.schema() + "." + domain.name();
  }

  private SqlError error(String state, String message, @Nullable String check) {
    return new SqlError(state, message)
        .about(new SqlError.Subject(domain.schema(), null, null, domain.name(), check));
  }
}
