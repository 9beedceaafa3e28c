package io.halcyon.sql.ddl.dependency;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CollationDescriptor;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.OperatorDescriptor;
import io.halcyon.sql.catalog.Relation;
import io.halcyon.sql.catalog.SchemaDescriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.catalog.UserDefinedType;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.reference.ReferenceRecorder;
import io.halcyon.sql.reference.TextResolver;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Deals with stored SQL that has names instead of ids, as release 0.4.0 stored it
/// (docs/internals/stored-sql.md#earlier-releases). A text gets its ids before the first change
/// that could give a name another meaning takes effect. An instance serves one statement.
public final class NamedTexts {
  private final CatalogEditor editor;
  private final CatalogSnapshot before;

  public NamedTexts(CatalogEditor editor) {
    this.editor = editor;
    this.before = editor.snapshot();
  }

  /// Gives the texts that the statement's changes concern the ids that they meant before it.
  ///
  /// @return the catalog before the statement with those ids, so that it differs only by the
  ///   statement's own changes
  public CatalogSnapshot resolveDependents() {
    List<Descriptor> earlier = new ArrayList<>();
    List<Descriptor> later = new ArrayList<>();
    for (Descriptor old : concerned()) {
      Map<StoredText.Slot, Map.Entry<String, String>> resolved = new HashMap<>();
      Descriptor withIds =
          StoredTexts.rewritten(
              old,
              text -> {
                String sql = TextResolver.resolved(text, before);
                resolved.put(text.slot(), Map.entry(text.sql(), sql));
                return sql;
              });
      Descriptor now = editor.snapshot().find(old.id());
      if (now != null && !withIds.equals(old)) {
        earlier.add(next(withIds));
        later.add(
            next(
                StoredTexts.rewritten(
                    now,
                    text -> {
                      Map.Entry<String, String> change = resolved.get(text.slot());
                      return change != null && change.getKey().equals(text.sql())
                          ? change.getValue()
                          : text.sql();
                    })));
      }
    }
    if (earlier.isEmpty()) {
      return before;
    }
    editor
        .cascadeEffects()
        .run(
            _ -> {},
            () -> {
              editor.transaction().edit().replace(later, List.of());
              editor.transaction().catalogChanged();
            });
    return ReferenceRecorder.complete(before.with(earlier, List.of()));
  }

  private static Descriptor next(Descriptor object) {
    return object instanceof TableDescriptor table ? table.next() : object;
  }

  /// Returns the objects, in their old versions, in whose texts a name may have another meaning
  /// now.
  private Collection<Descriptor> concerned() {
    Dependents dependents = new Dependents(before);
    List<Descriptor> changed = new ArrayList<>();
    Map<Integer, Descriptor> found = new TreeMap<>();
    for (DescriptorDiff diff : DescriptorDiff.between(before, editor.snapshot())) {
      Descriptor old = diff.oldDescriptor();
      Descriptor now = diff.newDescriptor();
      if (now instanceof FunctionDescriptor
          || now instanceof OperatorDescriptor
          || now instanceof UserDefinedType) {
        dependents.mayResolveTo(now).forEach(each -> found.put(each.id(), each));
      }
      if (old instanceof SchemaDescriptor && !old.name().equals(diff.latest().name())) {
        changed.addAll(before.dependents(old.id()));
      } else if (old != null && now != null && hasOtherNames(old, now)) {
        changed.add(old);
      }
    }
    dependents.transitive(changed).forEach(each -> found.put(each.id(), each));
    return found.values();
  }

  /// Returns whether a change of an object is one that SQL can see.
  private static boolean hasOtherNames(Descriptor old, Descriptor now) {
    if (!(old instanceof Relation was && now instanceof Relation is)) {
      return old instanceof UserDefinedType
          || old instanceof FunctionDescriptor
          || old instanceof CollationDescriptor
          || old instanceof CustomObject;
    }
    boolean ofIndex =
        old instanceof TableDescriptor table
            && Lists.any(
                table.indexes(),
                index ->
                    Lists.any(
                        ((TableDescriptor) now).indexes(),
                        each -> each.id() == index.id() && !each.name().equals(index.name())));
    return ofIndex
        || was.schema() != is.schema()
        || !was.name().equals(is.name())
        || !was.numberedColumns().equals(is.numberedColumns());
  }
}
