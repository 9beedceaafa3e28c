package io.halcyon.sql.pgcatalog.deparse;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Partition;
import io.halcyon.sql.catalog.PartitionBound;
import io.halcyon.sql.catalog.PartitionBound.Special;
import io.halcyon.sql.catalog.PartitionScheme;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.lexer.QuotedLiteral;
import io.halcyon.sql.text.TextFormats;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/// Deparses partition keys, bounds and constraints into SQL.
public record PartitionDeparser(CatalogSnapshot catalog, SessionContext session) {
  /// Implements `pg_get_partkeydef`. Returns null unless the OID is that of a partitioned table.
  public @Nullable String key(long oid) {
    return catalog.find((int) oid) instanceof TableDescriptor table && table.partitionKey() != null
        ? "%s (%s)".formatted(table.partitionKey().strategy(), String.join(", ", parts(table)))
        : null;
  }

  private List<String> parts(TableDescriptor table) {
    return Lists.map(
        Objects.requireNonNull(table.partitionKey()).parts(),
        part -> IndexDeparser.part(table, part, session.searchPath(), catalog));
  }

  public String bound(Partition partition) {
    PartitionBound bound = partition.bound();
    if (bound.equals(PartitionBound.DEFAULT)) {
      return "DEFAULT";
    }
    PartitionScheme scheme = catalog.partitions().scheme(catalog.table(partition.parent()));
    return "FOR VALUES "
        + switch (scheme.strategy()) {
          case HASH ->
              "WITH (modulus %s, remainder %s)".formatted(bound.modulus(), bound.remainder());
          case LIST -> "IN " + datums(bound.values(), scheme);
          case RANGE ->
              "FROM " + datums(bound.from(), scheme) + " TO " + datums(bound.to(), scheme);
        };
  }

  private String datums(List<String> datums, PartitionScheme scheme) {
    List<SqlType> types = scheme.types();
    return IntStream.range(0, datums.size())
        .mapToObj(i -> literal(types.get(i % types.size()), datums.get(i)))
        .collect(Collectors.joining(", ", "(", ")"));
  }

  private String literal(SqlType type, String datum) {
    Object value = PartitionBound.decode(type, datum);
    if (value instanceof Special || value instanceof Boolean) {
      return value.toString();
    }
    String text = TextFormats.write(type, value, session);
    boolean bare =
        (type.equals(Types.INT4) && !text.startsWith("-"))
            || (type.equals(Types.NUMERIC) && text.matches("\\d+\\.\\d+"));
    return bare ? text : QuotedLiteral.of(text);
  }

  private String typed(SqlType type, String datum) {
    String text = literal(type, datum);
    return text.startsWith("'")
        ? text
            + "::"
            + (type.equals(Types.BPCHAR)
                ? type.name()
                : DdlDeparser.typeName(type, session.searchPath(), catalog))
        : text;
  }

  /// Implements `pg_get_partition_constraintdef`. Returns null if the OID is not that of a
  /// partition, or the partition has no constraint.
  public @Nullable String constraint(long oid) {
    List<String> conjuncts = new ArrayList<>();
    if (catalog.find((int) oid) instanceof TableDescriptor table) {
      catalog.partitions().withAncestors(table).reversed().stream()
          .skip(1)
          .map(this::conjuncts)
          .forEach(conjuncts::addAll);
    }
    return conjuncts.isEmpty() ? null : joined(conjuncts, "AND");
  }

  private List<String> conjuncts(TableDescriptor partition) {
    TableDescriptor parent = catalog.table(partition.parent());
    if (partition.defaultPartition()) {
      List<String> others =
          catalog.partitions().children(parent).stream()
              .filter(each -> !each.defaultPartition())
              .map(each -> joined(conjuncts(each), "AND"))
              .toList();
      return others.isEmpty() ? List.of() : List.of("(NOT " + joined(others, "OR") + ")");
    }
    PartitionScheme scheme = catalog.partitions().scheme(parent);
    PartitionBound bound = Objects.requireNonNull(partition.partition()).bound();
    List<String> key = parts(parent);
    return switch (scheme.strategy()) {
      case HASH ->
          List.of(
              "satisfies_hash_partition('%s'::oid, %s, %s, %s)"
                  .formatted(
                      parent.id(), bound.modulus(), bound.remainder(), String.join(", ", key)));
      case LIST -> ofList(key.getFirst(), scheme.types().getFirst(), bound.values());
      case RANGE ->
          Stream.of(
                  Lists.map(key, part -> "(" + part + " IS NOT NULL)"),
                  ofEnd(key, scheme.types(), bound.from(), true),
                  ofEnd(key, scheme.types(), bound.to(), false))
              .flatMap(List::stream)
              .toList();
    };
  }

  private List<String> ofList(String key, SqlType type, List<String> datums) {
    List<String> values =
        datums.stream()
            .filter(each -> !each.equals(Special.NULL.name()))
            .map(each -> typed(type, each))
            .toList();
    String isNull = "(" + key + " IS NULL)";
    if (values.isEmpty()) {
      return List.of(isNull);
    }
    String among =
        "(%s = %s)"
            .formatted(
                key,
                values.size() == 1
                    ? values.getFirst()
                    : "ANY (ARRAY[" + String.join(", ", values) + "])");
    return values.size() < datums.size()
        ? List.of(joined(List.of(isNull, among), "OR"))
        : List.of("(" + key + " IS NOT NULL)", among);
  }

  private List<String> ofEnd(
      List<String> key, List<SqlType> types, List<String> datums, boolean lower) {
    int finite =
        (int)
            PartitionBound.decode(types, datums).stream()
                .takeWhile(each -> !(each instanceof Special))
                .count();
    if (finite == 0) {
      return List.of();
    }
    boolean inclusive = lower != datums.getLast().equals(Special.MAXVALUE.name());
    List<String> values =
        IntStream.range(0, finite).mapToObj(i -> typed(types.get(i), datums.get(i))).toList();
    return List.of(
        "(%s %s%s %s)"
            .formatted(
                row(key.subList(0, finite)), lower ? ">" : "<", inclusive ? "=" : "", row(values)));
  }

  private static String row(List<String> fields) {
    return fields.size() == 1 ? fields.getFirst() : "ROW(" + String.join(", ", fields) + ")";
  }

  private static String joined(List<String> operands, String operator) {
    return operands.size() == 1
        ? operands.getFirst()
        : "(" + String.join(" " + operator + " ", operands) + ")";
  }
}
