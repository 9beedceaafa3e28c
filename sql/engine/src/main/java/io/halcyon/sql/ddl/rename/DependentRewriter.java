package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.reference.TextBinder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/// Rewrites the stored SQL that a statement's changes would otherwise break or redirect
/// (docs/internals/catalog-and-ddl.md#renames). Each text is bound in the old catalog, printed with
/// the new names of what it resolved to, and accepted if it has the same {@link Meaning} in the new
/// catalog. The rewriting needs no privileges on the dependent objects.
///
/// @param before the catalog before the statement
public record DependentRewriter(CatalogEditor editor, CatalogSnapshot before) {
  /// Follows renames, moves and new overloads.
  ///
  /// @throws SqlError 0A000 if no text can express what a dependent object means
  public void followNames() {
    NameChanges changes = changes();
    List<Descriptor> usersOfRenamed = changes.usersOfRenamed();
    Map<Integer, Descriptor> affected = new TreeMap<>();
    usersOfRenamed.forEach(each -> affected.put(each.id(), each));
    changes.usersOfOverloadsAndIndexes().forEach(each -> affected.put(each.id(), each));
    // A rename changes nothing else. A statement that adds an overload or renames an index may also
    // replace the default of a parameter or add columns, and so change the bound nodes.
    BiPredicate<Meaning, Meaning> same =
        usersOfRenamed.isEmpty() ? Meaning::hasObjectsOf : Meaning::isSameAs;
    if (!affected.isEmpty()) {
      editor
          .cascadeEffects()
          .run(_ -> {}, () -> rewriteVerified(List.copyOf(affected.values()), same));
    }
  }

  /// Adapts row constructors and literals to fields that were added or dropped. That changes what
  /// they mean, so the caller only has to check that they bind.
  ///
  /// @param changed the composite types and relations whose fields differ
  public void followFields(List<Descriptor> changed) {
    NameChanges changes = changes();
    List<Descriptor> notRenamed = Lists.filter(changed, each -> !changes.hasRenamedParts(each));
    boolean reshaped = Lists.any(notRenamed, changes::hasOtherFieldNumbers);
    List<Descriptor> affected =
        Lists.filter(
            new Dependents(before).transitive(notRenamed),
            each -> reshaped || each instanceof TableDescriptor);
    affected.forEach(this::rewriteMissingValues);
    for (BoundText old : boundTexts(affected)) {
      store(old.text(), RenamingSpelling.print(old, changes, Rewrite.DIRECT));
    }
  }

  private NameChanges changes() {
    return new NameChanges(before, editor.snapshot());
  }

  private void rewriteVerified(List<Descriptor> affected, BiPredicate<Meaning, Meaning> same) {
    affected.forEach(this::rewriteMissingValues);
    List<BoundText> pending = boundTexts(affected);
    // A text binds only after the views, domain checks and parameter defaults that it implies.
    while (!pending.isEmpty()) {
      List<BoundText> left = new ArrayList<>();
      for (BoundText old : pending) {
        String sql = equivalentText(old, same);
        if (sql == null) {
          left.add(old);
        } else {
          store(old.text(), sql);
        }
      }
      if (left.size() == pending.size()) {
        throw SqlError.unsupported(
                "a name that would change the meaning of \"%s\""
                    .formatted(left.getFirst().text().owner().name()))
            .withHint("Drop the dependent object first and recreate it afterwards.");
      }
      pending = left;
    }
  }

  /// Returns the texts that the statement has left as they were, bound in the old catalog.
  private List<BoundText> boundTexts(List<Descriptor> objects) {
    NameChanges changes = changes();
    List<BoundText> bound = new ArrayList<>();
    for (Descriptor object : objects) {
      Descriptor now = editor.snapshot().find(object.id());
      Map<StoredText.Slot, String> current = new HashMap<>();
      if (now != null) {
        StoredTexts.of(now).forEach(text -> current.put(text.slot(), text.sql()));
      }
      for (StoredText text : StoredTexts.of(object)) {
        if (text.sql().equals(current.get(text.slot()))) {
          bound.add(StarExpansion.apply(TextBinder.bind(text, before), changes));
        }
      }
    }
    return bound;
  }

  /// Returns the simplest text that means in the current catalog what `old` meant, or null.
  private @Nullable String equivalentText(BoundText old, BiPredicate<Meaning, Meaning> same) {
    NameChanges changes = changes();
    if (old.error() != null) {
      // It has no meaning to keep, and must not block the statement.
      return RenamingSpelling.print(old, changes, Rewrite.DIRECT);
    }
    Meaning meaning = Meaning.of(old);
    for (Rewrite rewrite : Rewrite.values()) {
      String sql = RenamingSpelling.print(old, changes, rewrite);
      StoredText candidate = new StoredText(currentOwner(old.text()), old.text().slot(), sql);
      BoundText bound = TextBinder.bind(candidate, editor.snapshot());
      if (bound.error() == null && same.test(Meaning.of(bound), meaning)) {
        return sql;
      }
    }
    return null;
  }

  private Descriptor currentOwner(StoredText text) {
    return Objects.requireNonNull(editor.snapshot().find(text.owner().id()));
  }

  private void store(StoredText text, String sql) {
    Descriptor owner = currentOwner(text);
    putIfChanged(
        owner,
        StoredTexts.rewritten(owner, each -> each.slot().equals(text.slot()) ? sql : each.sql()));
  }

  /// The value that a column has in rows older than itself is stored as text too.
  private void rewriteMissingValues(Descriptor object) {
    if (object instanceof TableDescriptor old
        && editor.snapshot().find(old.id()) instanceof TableDescriptor table) {
      AlteredValues values = new AlteredValues(editor.snapshot());
      TableDescriptor changed = table;
      for (ColumnDescriptor column : old.columns()) {
        String missing = column.missing();
        if (missing != null && Lists.any(table.columns(), each -> each.id() == column.id())) {
          String text = values.text(missing, column.sqlType());
          changed = changed.changing(column.id(), now -> now.withMissing(text));
        }
      }
      putIfChanged(table, changed);
    }
  }

  private void putIfChanged(Descriptor old, Descriptor now) {
    if (!now.equals(old)) {
      editor.put(now);
    }
  }
}
