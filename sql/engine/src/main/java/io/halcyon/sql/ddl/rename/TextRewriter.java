package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.ColumnDescriptor;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.reference.BoundText;
import io.halcyon.sql.reference.TextBinder;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Carries stored SQL from one catalog version to another. Each text is bound in the old catalog,
/// printed with the new names of what it resolved to, and accepted if it has the same {@link
/// Meaning} in the new one.
///
/// @param after supplies the new catalog, with the objects passed to `put` so far
record TextRewriter(
    CatalogSnapshot before, Supplier<CatalogSnapshot> after, Consumer<Descriptor> put) {
  NameChanges changes() {
    return new NameChanges(before, after.get());
  }

  /// Rewrites the texts of some objects, and returns those for which no text has the same meaning.
  List<StoredText> rewriteVerified(List<Descriptor> affected, BiPredicate<Meaning, Meaning> same) {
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
        break;
      }
      pending = left;
    }
    return Lists.map(pending, BoundText::text);
  }

  /// Rewrites the texts of some objects without comparing their meanings.
  void rewriteDirectly(List<Descriptor> affected) {
    NameChanges changes = changes();
    affected.forEach(this::rewriteMissingValues);
    for (BoundText old : boundTexts(affected)) {
      store(old.text(), RenamingSpelling.print(old, changes, Rewrite.DIRECT));
    }
  }

  /// Returns the texts that are still as they were, bound in the old catalog.
  private List<BoundText> boundTexts(List<Descriptor> objects) {
    NameChanges changes = changes();
    List<BoundText> bound = new ArrayList<>();
    for (Descriptor object : objects) {
      Descriptor now = after.get().find(object.id());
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
      BoundText bound = TextBinder.bind(candidate, after.get());
      if (bound.error() == null && same.test(Meaning.of(bound), meaning)) {
        return sql;
      }
    }
    return null;
  }

  private Descriptor currentOwner(StoredText text) {
    return Objects.requireNonNull(after.get().find(text.owner().id()));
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
        && after.get().find(old.id()) instanceof TableDescriptor table) {
      AlteredValues values = new AlteredValues(after.get());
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
      put.accept(now);
    }
  }
}
