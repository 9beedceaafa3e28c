package io.halcyon.sql.ddl.rename;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.Dependents;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.TableDescriptor;
import io.halcyon.sql.ddl.edit.CatalogEditor;
import io.halcyon.sql.error.SqlError;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiPredicate;

/// Rewrites the stored SQL that a statement's changes would otherwise break or redirect
/// (docs/internals/catalog-and-ddl.md#renames). The rewriting needs no privileges on the dependent
/// objects.
///
/// @param before the catalog before the statement
public record DependentRewriter(CatalogEditor editor, CatalogSnapshot before) {
  /// Follows renames, moves and new overloads.
  ///
  /// @throws SqlError 0A000 if no text can express what a dependent object means
  public void followNames() {
    NameChanges changes = texts().changes();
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
          .run(
              _ -> {},
              () -> requireNone(texts().rewriteVerified(List.copyOf(affected.values()), same)));
    }
  }

  /// Adapts row constructors and literals to fields that were added or dropped. That changes what
  /// they mean, so the caller only has to check that they bind.
  ///
  /// @param changed the composite types and relations whose fields differ
  public void followFields(List<Descriptor> changed) {
    NameChanges changes = texts().changes();
    List<Descriptor> notRenamed = Lists.filter(changed, each -> !changes.hasRenamedParts(each));
    boolean reshaped = Lists.any(notRenamed, changes::hasOtherFieldNumbers);
    List<Descriptor> affected =
        Lists.filter(
            new Dependents(before).transitive(notRenamed),
            each -> reshaped || each instanceof TableDescriptor);
    texts().rewriteDirectly(affected);
  }

  private TextRewriter texts() {
    return new TextRewriter(before, editor::snapshot, editor::put);
  }

  private static void requireNone(List<StoredText> changedMeanings) {
    if (!changedMeanings.isEmpty()) {
      throw SqlError.unsupported(
              "a name that would change the meaning of \"%s\""
                  .formatted(changedMeanings.getFirst().owner().name()))
          .withHint("Drop the dependent object first and recreate it afterwards.");
    }
  }
}
