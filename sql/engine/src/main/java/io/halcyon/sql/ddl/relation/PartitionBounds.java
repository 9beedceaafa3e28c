package io.halcyon.sql.ddl.relation;

import io.halcyon.core.failure.SqlState;
import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.Expression;
import io.halcyon.sql.ast.TableStatement;
import io.halcyon.sql.bind.RowExpressions;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.catalog.PartitionBound;
import io.halcyon.sql.catalog.PartitionBound.Special;
import io.halcyon.sql.catalog.PartitionKey;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.expression.StoredSql;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.evaluate.CompiledExpression;
import io.halcyon.sql.execute.Executor;
import io.halcyon.sql.type.SqlType;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;

/// Evaluates `FOR VALUES`, and checks it against the other partitions of a table.
final class PartitionBounds {
  private final CatalogEditor editor;
  private final TableDescriptor parent;
  private final PartitionScheme scheme;
  private final String name;

  /// @param name the name of the new partition
  PartitionBounds(CatalogEditor editor, TableDescriptor parent, String name) {
    this.editor = editor;
    this.parent = parent;
    this.scheme = editor.snapshot().partitions().scheme(parent);
    this.name = name;
  }

  PartitionBound bind(TableStatement.PartitionBound written) {
    return switch (written) {
      case TableStatement.DefaultBound _ -> ofDefault();
      case TableStatement.ListBound list -> disjoint(ofList(list));
      case TableStatement.RangeBound range -> disjoint(ofRange(range));
      case TableStatement.HashBound hash -> disjoint(ofHash(hash));
    };
  }

  private PartitionBound disjoint(PartitionBound bound) {
    TableDescriptor other = scheme.overlapping(bound);
    if (other != null) {
      throw conflict(
          "partition \"%s\" would overlap partition \"%s\"".formatted(name, other.name()));
    }
    return bound;
  }

  private PartitionBound ofDefault() {
    if (scheme.strategy() == PartitionKey.Strategy.HASH) {
      throw invalid("a hash-partitioned table may not have a default partition");
    }
    TableDescriptor other = scheme.defaultPartition();
    if (other != null) {
      throw conflict(
          "partition \"%s\" conflicts with existing default partition \"%s\""
              .formatted(name, other.name()));
    }
    return PartitionBound.DEFAULT;
  }

  private PartitionBound ofList(TableStatement.ListBound list) {
    require(PartitionKey.Strategy.LIST);
    return PartitionBound.ofList(
        list.values().stream()
            .map(each -> PartitionBound.encode(scheme.types().getFirst(), value(each, 0)))
            .distinct()
            .toList());
  }

  private PartitionBound ofHash(TableStatement.HashBound hash) {
    require(PartitionKey.Strategy.HASH);
    int modulus = hash.modulus();
    if (modulus <= 0) {
      throw invalid("modulus for hash partition must be an integer value greater than zero");
    }
    if (hash.remainder() >= modulus) {
      throw invalid("remainder for hash partition must be less than modulus");
    }
    if (Lists.any(scheme.moduli(), other -> other % modulus != 0 && modulus % other != 0)) {
      throw conflict("every hash partition modulus must be a factor of the next larger modulus");
    }
    return PartitionBound.ofHash(modulus, hash.remainder());
  }

  private PartitionBound ofRange(TableStatement.RangeBound range) {
    require(PartitionKey.Strategy.RANGE);
    List<String> from = end(range.from(), "FROM");
    List<String> to = end(range.to(), "TO");
    if (scheme.compare(
            PartitionBound.decode(scheme.types(), from), PartitionBound.decode(scheme.types(), to))
        >= 0) {
      throw conflict("empty range bound specified for partition \"%s\"".formatted(name));
    }
    return PartitionBound.ofRange(from, to);
  }

  private List<String> end(List<Expression> written, String clause) {
    if (written.size() != scheme.types().size()) {
      throw invalid(clause + " must specify exactly one value per partitioning column");
    }
    List<String> datums = new ArrayList<>();
    Object previous = null;
    for (Expression each : written) {
      Object value =
          each instanceof Expression.ColumnRef word
                  && String.join(".", word.parts()).matches("(min|max)value")
              ? Special.valueOf(word.parts().getFirst().toUpperCase(Locale.ROOT))
              : value(each, datums.size());
      if (value.equals(Special.NULL)) {
        throw conflict("cannot specify NULL in range bound");
      }
      if (previous instanceof Special && !previous.equals(value)) {
        throw new SqlError(
            SqlState.DATATYPE_MISMATCH,
            "every bound following %1$s must also be %1$s".formatted(previous),
            each.at());
      }
      datums.add(PartitionBound.encode(scheme.types().get(datums.size()), value));
      previous = value;
    }
    return datums;
  }

  private Object value(Expression written, int part) {
    if (written instanceof Expression.ColumnRef) {
      throw new SqlError(
          SqlState.FEATURE_NOT_SUPPORTED,
          "cannot use column reference in partition bound expression",
          written.at());
    }
    int column = Objects.requireNonNull(parent.partitionKey()).parts().get(part).column();
    SqlType type = scheme.types().get(part);
    BoundExpression bound =
        RowExpressions.over(editor.view(), editor.session(), null)
            .convertible(written, type, column == 0 ? -1 : parent.columnById(column).modifier());
    if (bound == null) {
      throw new SqlError(
          SqlState.DATATYPE_MISMATCH,
          "specified value cannot be cast to type " + type,
          written.at());
    }
    StoredSql.requireNoSubquery(bound, "partition bound");
    return Objects.requireNonNullElse(
        CompiledExpression.value(bound, Executor.contextWithoutTables(editor.session())),
        Special.NULL);
  }

  private void require(PartitionKey.Strategy strategy) {
    if (scheme.strategy() != strategy) {
      throw invalid(
          "invalid bound specification for a %s partition"
              .formatted(scheme.strategy().name().toLowerCase(Locale.ROOT)));
    }
  }

  private static SqlError invalid(String message) {
    return new SqlError(SqlState.INVALID_TABLE_DEFINITION, message);
  }

  private static SqlError conflict(String message) {
    return new SqlError(SqlState.INVALID_OBJECT_DEFINITION, message);
  }
}
