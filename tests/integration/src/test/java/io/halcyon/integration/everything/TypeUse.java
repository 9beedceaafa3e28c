package io.halcyon.integration.everything;

import static io.halcyon.integration.everything.SampleTable.join;

import io.halcyon.core.runtime.Lists;
import io.halcyon.integration.everything.SampleTable.Column;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/// A place that a type can have in a table. Types share a table where the place allows it, because
/// every operation has a cost for each table.
public enum TypeUse {
  /// Beside a dropped column of the same type.
  COLUMN(TypeSample::isStorable, 100),
  ARRAY(TypeSample::hasArrayType, 100),
  DOMAIN(TypeSample::isStorable, 100),
  /// Beside a dropped attribute of the same type, and also in an array and an included column.
  ATTRIBUTE(TypeSample::isStorable, 100),
  PRIMARY_KEY(TypeSample::isOrdered, 16),
  INDEX(TypeSample::isOrdered, 100),
  /// In an array, a domain and a composite type, which are keys.
  NESTED_KEY(TypeSample::hasOrderedArrays, 10),
  LIST_PARTITION_KEY(TypeSample::isOrdered, 1),
  RANGE_PARTITION_KEY(TypeSample::isOrdered, 16),
  HASH_PARTITION_KEY(TypeSample::isHashable, 32);

  private static final String DROPPED = Sql.literal(SampleTable.DROPPED);

  @SuppressWarnings("ImmutableEnumChecker") // stateless
  private final Predicate<TypeSample> rule;

  private final int typesPerTable;

  TypeUse(Predicate<TypeSample> rule, int typesPerTable) {
    this.rule = rule;
    this.typesPerTable = typesPerTable;
  }

  /// Returns whether a type can be used so. `SampleDatabaseTest` checks that the others are
  /// refused.
  boolean accepts(TypeSample type) {
    return rule.test(type);
  }

  /// Returns the tables that use all the types that can be used so.
  ///
  /// A user-defined type is a key in a table of its own. Code that classifies a table, such as the
  /// check of the cluster version, may stop at the first unusual column and never see the others.
  List<SampleTable> tables(List<TypeSample> types) {
    List<TypeSample> accepted =
        types.stream()
            .filter(this::accepts)
            .map(type -> isPartitionKey() ? type.withFixedValues() : type)
            .toList();
    Predicate<TypeSample> alone =
        type -> (this == PRIMARY_KEY || this == INDEX) && type.isUserDefined();
    return Stream.concat(
            accepted.stream().filter(alone.negate()).gather(Gatherers.windowFixed(typesPerTable)),
            accepted.stream().filter(alone).map(List::of))
        .map(this::table)
        .toList();
  }

  private boolean isPartitionKey() {
    return this == LIST_PARTITION_KEY || this == RANGE_PARTITION_KEY || this == HASH_PARTITION_KEY;
  }

  SampleTable table(List<TypeSample> types) {
    var table =
        new Builder(
            "typed.%s_%s".formatted(name().toLowerCase(Locale.ROOT), types.getFirst().name()));
    String keys = join(types, TypeUse::column);
    return switch (this) {
      case COLUMN -> columns(table, types).build("PRIMARY KEY (id)", "");
      case ARRAY -> {
        types.forEach(type -> table.columns.add(array(type, false)));
        yield table.build("PRIMARY KEY (id)", "");
      }
      case DOMAIN -> {
        types.forEach(type -> table.columns.add(domain(table, type, false)));
        yield table.build("PRIMARY KEY (id)", "");
      }
      case ATTRIBUTE -> attributes(table, types).build("PRIMARY KEY (id)", "");
      case PRIMARY_KEY ->
          keys(table, types).build("PRIMARY KEY (%s), UNIQUE (id)".formatted(keys), "");
      case INDEX -> {
        types.forEach(type -> table.index("(%s)".formatted(column(type))));
        yield keys(table, types).build("PRIMARY KEY (id)", "");
      }
      case NESTED_KEY -> nestedKeys(table, types).build("PRIMARY KEY (composite)", "");
      case LIST_PARTITION_KEY -> {
        TypeSample type = types.getFirst();
        table.partition("IN (%s, %s)".formatted(type.literal(1), type.literal(2)));
        yield partitioned(table, types, "LIST");
      }
      case RANGE_PARTITION_KEY -> {
        String first = join(types, type -> type.literal(1));
        String second = join(types, type -> type.literal(2));
        table.partition("FROM (%s) TO (%s)".formatted(first, second));
        table.partition("FROM (%s) TO (%s)".formatted(second, join(types, _ -> "MAXVALUE")));
        yield partitioned(table, types, "RANGE");
      }
      case HASH_PARTITION_KEY -> {
        table.partition("WITH (MODULUS 2, REMAINDER 0)");
        table.partition("WITH (MODULUS 2, REMAINDER 1)");
        yield partitioned(table, types, "HASH");
      }
    };
  }

  private static String column(TypeSample type) {
    return "c_" + type.name();
  }

  private static Builder columns(Builder table, List<TypeSample> types) {
    for (TypeSample type : types) {
      table.columns.add(
          new Column("dropped_" + type.name(), type.declaration(), type::value, false));
      table.columns.add(new Column(column(type), type.declaration(), type::value, false));
    }
    return table;
  }

  private static Builder keys(Builder table, List<TypeSample> types) {
    types.forEach(
        type -> table.columns.add(new Column(column(type), type.declaration(), type::value, true)));
    return table;
  }

  private static SampleTable partitioned(Builder table, List<TypeSample> types, String strategy) {
    String keys = join(types, TypeUse::column);
    return keys(table, types)
        .build(
            "PRIMARY KEY (%s)".formatted(keys), "PARTITION BY %s (%s)".formatted(strategy, keys));
  }

  private static Column array(TypeSample type, boolean searched) {
    String array = type.sql() + "[]";
    return new Column(
        "a_" + type.name(),
        array + " " + type.collation(),
        row -> "ARRAY[%s, NULL, %s]::%s".formatted(type.value(row), type.value(3 - row), array),
        searched);
  }

  private static Column domain(Builder table, TypeSample type, boolean searched) {
    String domain = table.name + "_" + type.name();
    // A table's definition cannot name a schema or a role in a constant.
    boolean hasDefault =
        type.hasInput() && !List.of("regnamespace", "regrole").contains(type.name());
    String initial = hasDefault ? "DEFAULT " + type.literal(1) : "";
    table.types.add(
        "CREATE DOMAIN %s AS %s %s CHECK (num_nulls(VALUE) < 2)"
            .formatted(domain, type.declaration(), initial));
    return new Column("d_" + type.name(), domain, type::value, searched);
  }

  private static Builder attributes(Builder table, List<TypeSample> types) {
    String composite = table.name + "_type";
    table.types.add(
        "CREATE TYPE %s AS (dropped text, %s)"
            .formatted(
                composite,
                join(
                    types,
                    type ->
                        "dropped_%s %s, %s %s"
                            .formatted(
                                type.name(),
                                type.declaration(),
                                column(type),
                                type.declaration()))));
    table.drops.add(
        "ALTER TYPE %s DROP ATTRIBUTE dropped, %s"
            .formatted(composite, join(types, type -> "DROP ATTRIBUTE dropped_" + type.name())));
    IntFunction<String> before =
        row ->
            "ROW(%s, %s)::%s"
                .formatted(
                    DROPPED,
                    join(types, type -> type.value(row) + ", " + type.value(row)),
                    composite);
    IntFunction<String> after = row -> row(types, row, composite);
    table.columns.add(new Column("composite", composite, before, after, false));
    table.columns.add(
        new Column(
            "composites",
            composite + "[]",
            row -> "ARRAY[%s]".formatted(before.apply(row)),
            row -> "ARRAY[%s]".formatted(after.apply(row)),
            false));
    table.index("(id) INCLUDE (composite)");
    return table;
  }

  private static Builder nestedKeys(Builder table, List<TypeSample> types) {
    String composite = table.name + "_type";
    table.types.add(
        "CREATE TYPE %s AS (%s)"
            .formatted(composite, join(types, type -> column(type) + " " + type.declaration())));
    table.columns.add(new Column("composite", composite, row -> row(types, row, composite), true));
    List<Column> nested = new ArrayList<>();
    types.forEach(type -> nested.addAll(List.of(array(type, true), domain(table, type, true))));
    table.columns.addAll(nested);
    table.index("(%s)".formatted(join(nested, Column::name)));
    return table;
  }

  private static String row(List<TypeSample> types, int row, String composite) {
    return "ROW(%s)::%s".formatted(join(types, type -> type.value(row)), composite);
  }

  /// Collects the parts of one table. Every table has a dropped column before its others.
  private static final class Builder {
    final String name;
    final List<Column> columns =
        new ArrayList<>(List.of(new Column("dropped", "text", _ -> DROPPED, false)));
    final List<String> types = new ArrayList<>();
    final List<String> drops = new ArrayList<>();
    private final List<String> dependents = new ArrayList<>();

    Builder(String name) {
      this.name = name;
    }

    void index(String columns) {
      dependents.add("CREATE INDEX ON %s %s".formatted(name, columns));
    }

    void partition(String bound) {
      dependents.add(
          "CREATE TABLE %s_%d PARTITION OF %s FOR VALUES %s"
              .formatted(name, dependents.size() + 1, name, bound));
    }

    SampleTable build(String constraints, String partitioning) {
      List<String> definition = new ArrayList<>(types);
      definition.add(
          "CREATE TABLE %s (id int, round int, %s, %s) %s"
              .formatted(
                  name,
                  join(columns, column -> column.name() + " " + column.declaration()),
                  constraints,
                  partitioning));
      definition.addAll(dependents);
      drops.add(
          "ALTER TABLE %s %s"
              .formatted(
                  name,
                  join(
                      Lists.filter(columns, Column::isDropped),
                      column -> "DROP " + column.name())));
      return new SampleTable(
          name, List.copyOf(columns), List.copyOf(definition), List.copyOf(drops));
    }
  }
}
