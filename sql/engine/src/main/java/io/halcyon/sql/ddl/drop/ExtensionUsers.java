package io.halcyon.sql.ddl.drop;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.bound.BoundExpression;
import io.halcyon.sql.bound.BoundTrees;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.CompositeDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Dependencies;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DomainDescriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.IndexDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SearchDictionaryDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.function.Extension;
import io.halcyon.sql.function.Function;
import io.halcyon.sql.function.Functions;
import io.halcyon.sql.pgcatalog.deparse.InstalledExtensions;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.reference.TextBinder;
import io.halcyon.sql.search.Dictionary;
import io.halcyon.sql.type.SqlType;
import io.halcyon.sql.type.Types;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/// Finds or drops the objects that use an extension's types, functions, operators or operator
/// classes. As in PostgreSQL, the quoted body of a function does not count. Serves one statement.
public final class ExtensionUsers {
  private final CatalogEditor editor;
  private final Extension extension;
  private final boolean cascade;
  private final List<String> dependents = new ArrayList<>();

  private ExtensionUsers(CatalogEditor editor, Extension extension, boolean cascade) {
    this.editor = editor;
    this.extension = extension;
    this.cascade = cascade;
  }

  /// Drops the users of extensions with `cascade`, and otherwise requires that there are none.
  ///
  /// @return the named extensions and those that depend on them
  /// @throws SqlError 2BP01; 42501 unless the role owns the users. Every role may use an extension
  ///   without creating it, so creating it gives no right to their objects
  public static Set<Extension> release(
      CatalogEditor editor, Set<Extension> named, boolean cascade) {
    Set<Extension> all = EnumSet.noneOf(Extension.class);
    all.addAll(named);
    if (named.contains(Extension.CUBE)
        && InstalledExtensions.of(editor.snapshot()).all().containsKey(Extension.EARTHDISTANCE)
        && all.add(Extension.EARTHDISTANCE)) {
      if (!cascade) {
        DropExecutor.requireNoDependents(
            List.of("extension earthdistance depends on extension cube"), "extension cube");
      }
      editor.cascadeEffects().recordDrop("extension earthdistance");
    }
    all.forEach(extension -> new ExtensionUsers(editor, extension, cascade).release());
    return all;
  }

  private void release() {
    List<Descriptor> objects = new ArrayList<>(editor.snapshot().all());
    // An expression that only casts to a domain survives the removal of the domain's constraint.
    objects.sort(
        Comparator.comparing((Descriptor each) -> !(each instanceof DomainDescriptor))
            .thenComparingInt(Descriptor::id));
    for (Descriptor object : objects) {
      ofDeclaration(object.id());
      ofExpressions(object.id());
    }
    DropExecutor.requireNoDependents(dependents, described());
  }

  private void ofDeclaration(int id) {
    switch (editor.snapshot().find(id)) {
      case Relation view when view.query() != null -> {
        if (hasTypes((Descriptor) view)) {
          use(
              id,
              editor.names().relation(view),
              () -> new DropExecutor(editor).remove(view, true, Set.of()));
        } else if (view instanceof TableDescriptor table) {
          ofTable(table);
        }
      }
      case TableDescriptor table -> ofTable(table);
      case CompositeDescriptor type -> {
        for (var field : Lists.filter(type.attributes(), each -> has(each.type()))) {
          use(
              id,
              editor.names().attribute(type, field.name()),
              () -> new TypeRemover(editor).removeAttribute(id, field.name()));
        }
      }
      case UserDefinedType type when hasTypes(type) ->
          use(
              id,
              editor.names().of(type),
              () -> new TypeRemover(editor).remove(type, true, Set.of()));
      case FunctionDescriptor function when isUser(function) ->
          use(
              id,
              editor.names().of(function),
              () -> new FunctionRemover(editor).remove(function, true, Set.of()));
      case CustomObject custom when isUser(custom) ->
          use(
              id,
              editor.names().of(custom),
              () -> new CustomObjectRemover(editor).remove(custom, true, Set.of()));
      case null, default -> {}
    }
  }

  /// The columns and indexes of a partition go with those of its parent.
  private void ofTable(TableDescriptor table) {
    for (ColumnDescriptor column : table.columns()) {
      if (table.partition() == null && has(column.declaredType())) {
        use(
            table.id(),
            editor.names().column(table, column.name()),
            () -> new DropExecutor(editor).removeColumn(table, column));
      }
    }
    for (IndexDescriptor index : table.indexes()) {
      if (editor.snapshot().find(table.id()) instanceof TableDescriptor now
          && now.indexNumbered(index.number()) != null
          && table.inheritedFrom(index.id()) == 0
          && InstalledExtensions.ofIndex(table, index).contains(extension)) {
        use(
            table.id(),
            editor.names().index(table, index),
            () -> new DropExecutor(editor).remove(now, index));
      }
    }
  }

  private void ofExpressions(int id) {
    List<String> lines = ofExpressions(id, false);
    if (!cascade) {
      dependents.addAll(lines);
    } else if (!lines.isEmpty()) {
      asOwnerOf(id, () -> dependents.addAll(ofExpressions(id, true)));
    }
  }

  private List<String> ofExpressions(int id, boolean removing) {
    return new DependentTexts(editor, removing, Set.of()).removeFrom(id, this::isUser, described());
  }

  private String described() {
    return "extension " + extension.sqlName();
  }

  private void use(int owned, String described, Runnable removal) {
    if (cascade) {
      editor.cascadeEffects().recordDrop(described);
      asOwnerOf(owned, removal);
    } else {
      dependents.add(described + " depends on " + described());
    }
  }

  private void asOwnerOf(int object, Runnable removal) {
    editor.cascadeEffects().run(user -> user.requireOwner(object), removal);
    editor.transaction().catalogChanged();
  }

  private boolean isUser(FunctionDescriptor function) {
    return hasTypes(function)
        || Lists.any(function.supportFunctions(), this::hasFunction)
        || (extension == Extension.PLPGSQL
            && function.language() == FunctionDescriptor.Language.PLPGSQL);
  }

  private boolean isUser(CustomObject custom) {
    return hasTypes(custom)
        || Lists.any(custom.needs(), this::hasFunction)
        || (extension == Extension.UNACCENT
            && custom instanceof SearchDictionaryDescriptor dictionary
            && dictionary.template() == Dictionary.Template.UNACCENT);
  }

  /// Built-in objects have no recorded references, so the text is bound. A column's type counts
  /// where the column is declared.
  private boolean isUser(StoredText text) {
    BoundText bound = TextBinder.bind(text, editor.snapshot());
    return (extension == Extension.PG_STAT_STATEMENTS
            && Lists.any(bound.systemRelations(), Extension::hasView))
        || bound.has(each ->
            (!(each instanceof BoundExpression.Column) && has(each.type().declaredOid()))
                || Lists.any(
                    BoundTrees.functions(each), function -> Extension.of(function) == extension));
  }

  private boolean hasFunction(int id) {
    Function function = Functions.find(id);
    return function != null && Extension.of(function) == extension;
  }

  private boolean hasTypes(Descriptor object) {
    return Dependencies.types(object).anyMatch(this::has);
  }

  private boolean has(int oid) {
    SqlType type = Types.findDeclared(DomainDescriptor.idOf(oid));
    return type != null && Extension.has(type) && Extension.of(type) == extension;
  }
}
