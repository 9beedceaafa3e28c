package io.halcyon.sql.catalog;

import io.halcyon.core.runtime.Lists;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/// The relations of a {@link CatalogSnapshot} by their names, those of their indexes, and the
/// tables that they refer to. Filled by one thread, then only read.
final class RelationNames {

  record Name(int schema, String name) {}

  private final Map<Name, Relation> relations;
  private final Map<Name, TableDescriptor> indexes;

  /// By the table that their foreign keys refer to, in the order of their ids. Copies share the
  /// lists.
  private final Map<Integer, List<TableDescriptor>> referring;

  private boolean anyTwice;

  RelationNames() {
    this.relations = new HashMap<>();
    this.indexes = new HashMap<>();
    this.referring = new HashMap<>();
  }

  /// Copies one that has no name twice.
  RelationNames(RelationNames other) {
    this.relations = new HashMap<>(other.relations);
    this.indexes = new HashMap<>(other.indexes);
    this.referring = new HashMap<>(other.referring);
  }

  /// Takes in an object, if it is a relation.
  void add(@Nullable Descriptor object) {
    if (object instanceof Relation relation) {
      claim(relations, new Name(relation.schema(), relation.name()), relation);
    }
    if (object instanceof TableDescriptor table) {
      table
          .indexes()
          .forEach(index -> claim(indexes, new Name(table.schema(), index.name()), table));
      for (int parent : parents(table)) {
        List<TableDescriptor> children = new ArrayList<>(referring(parent));
        children.add(table);
        children.sort(Comparator.comparingInt(TableDescriptor::id));
        referring.put(parent, List.copyOf(children));
      }
    }
  }

  /// Of two with one name the later made has it.
  private <R extends Relation> void claim(Map<Name, R> names, Name name, R relation) {
    anyTwice |= has(name);
    names.merge(name, relation, BinaryOperator.maxBy(Comparator.comparingInt(Relation::id)));
  }

  /// Takes back {@link #add}, while no name is there twice.
  void remove(@Nullable Descriptor object) {
    if (object instanceof Relation relation) {
      relations.remove(new Name(relation.schema(), relation.name()));
    }
    if (object instanceof TableDescriptor table) {
      table.indexes().forEach(index -> indexes.remove(new Name(table.schema(), index.name())));
      for (int parent : parents(table)) {
        referring.put(
            parent,
            List.copyOf(Lists.filter(referring(parent), child -> child.id() != table.id())));
        referring.remove(parent, List.of());
      }
    }
  }

  private static List<Integer> parents(TableDescriptor table) {
    return table.foreignKeys().isEmpty()
        ? List.of()
        : table.foreignKeys().stream().map(ForeignKeyDescriptor::table).distinct().toList();
  }

  boolean anyTwice() {
    return anyTwice;
  }

  boolean has(Name name) {
    return relations.containsKey(name) || indexes.containsKey(name);
  }

  @Nullable Relation relation(Name name) {
    return relations.get(name);
  }

  @Nullable TableDescriptor tableOfIndex(Name name) {
    return indexes.get(name);
  }

  List<TableDescriptor> referring(int table) {
    return referring.getOrDefault(table, List.of());
  }
}
