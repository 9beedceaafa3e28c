package io.halcyon.sql.ddl.drop;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.ast.ObjectRef;
import io.halcyon.sql.ast.ObjectStatement;
import io.halcyon.sql.ast.QualifiedName;
import io.halcyon.sql.bind.Collations;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.ddl.type.CollationDdlExecutor;
import io.halcyon.sql.ddl.type.CompositeTypeDdlExecutor;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;

/// Drops collations, with the objects that use them.
public record CollationRemover(CatalogEditor editor) {

  public String drop(ObjectStatement.Drop drop) {
    for (ObjectRef object : drop.objects().stream().distinct().toList()) {
      QualifiedName name = ((ObjectRef.Named) object).name();
      if (editor.view().collation(name.parts()) == null) {
        editor.skipOrThrow(drop.ifExists(), Collations.missing(name));
      } else {
        CollationDescriptor found = new CollationDdlExecutor(editor).find(object);
        editor
            .cascadeEffects()
            .runDrop(found.id(), found.schema(), () -> remove(found, drop.cascade(), Set.of()));
      }
    }
    return "DROP COLLATION";
  }

  void remove(CollationDescriptor collation, boolean cascade, Set<Integer> droppedTogether) {
    String described = editor.names().of(collation);
    List<String> left = new ArrayList<>();
    for (Descriptor user : editor.snapshot().dependents(collation.id())) {
      List<Dependent> uses = dependents(user.id(), collation);
      // Removing one dependent may remove others, so the list is recomputed each time.
      while (cascade && !uses.isEmpty()) {
        editor.cascadeEffects().recordDrop(uses.getFirst().described());
        uses.getFirst().removal().run();
        uses = dependents(user.id(), collation);
      }
      uses.forEach(use -> left.add(use.described() + " depends on " + described));
      left.addAll(
          new DependentTexts(editor, cascade, droppedTogether)
              .removeFrom(
                  user.id(),
                  text -> editor.snapshot().references().uses(text, collation.id()),
                  described));
    }
    DropExecutor.requireNoDependents(left, described);
    editor.transaction().edit().remove(collation.id());
  }

  /// A dependent of the collation, with the action by which `CASCADE` removes it.
  private record Dependent(String described, Runnable removal) {}

  private List<Dependent> dependents(int object, CollationDescriptor collation) {
    Descriptor user = editor.snapshot().find(object);
    if (user == null || !collation.isDeclaredBy(user)) {
      return List.of();
    }
    return switch (user) {
      case TableDescriptor table
          when table.query() == null
              || !Lists.any(table.columns(), each -> collation.matches(each.collation())) ->
          dependentsIn(table, collation);
      case Relation view ->
          List.of(
              new Dependent(
                  editor.names().relation(view),
                  () -> new DropExecutor(editor).remove(view, true, Set.of())));
      case CompositeDescriptor type ->
          Lists.map(
              Lists.filter(type.attributes(), each -> collation.matches(each.collation())),
              each ->
                  new Dependent(
                      editor.names().attribute(type, each.name()),
                      () ->
                          editor.put(
                              new CompositeTypeDdlExecutor(editor).without(type, each.name()))));
      case UserDefinedType type when Lists.any(CollationDescriptor.in(type), collation::matches) ->
          List.of(
              new Dependent(
                  editor.names().of(type),
                  () -> new TypeRemover(editor).remove(type, true, Set.of())));
      default -> List.of();
    };
  }

  private List<Dependent> dependentsIn(TableDescriptor table, CollationDescriptor collation) {
    List<Dependent> uses = new ArrayList<>();
    for (ColumnDescriptor column : table.columns()) {
      if (collation.matches(column.collation())) {
        uses.add(
            new Dependent(
                editor.names().column(table, column.name()),
                () -> new DropExecutor(editor).removeColumn(table, column)));
      }
    }
    for (IndexDescriptor index : table.indexes()) {
      if (Lists.any(index.parts(), part -> collation.matches(part.collation()))) {
        uses.add(
            new Dependent(
                editor.names().index(table, index),
                () -> {
                  new DropExecutor(editor)
                      .removeForeignKeysTo(table, index, editor.names().index(table, index), true);
                  new DropExecutor(editor).remove(editor.snapshot().table(table.id()), index);
                }));
      }
    }
    return uses;
  }
}
