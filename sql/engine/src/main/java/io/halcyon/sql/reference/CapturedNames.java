package io.halcyon.sql.reference;

import io.halcyon.core.runtime.Lists;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.CustomObject;
import io.halcyon.sql.catalog.Descriptor;
import io.halcyon.sql.catalog.FunctionDescriptor;
import io.halcyon.sql.catalog.Routine;
import io.halcyon.sql.catalog.StoredText;
import io.halcyon.sql.catalog.StoredTexts;
import io.halcyon.sql.catalog.UserDefinedType;
import java.util.List;
import java.util.Optional;

/// Finds SQL that would resolve to other objects after a concurrent schema change, which has not
/// seen it and so has not rewritten it. Stateless.
public final class CapturedNames {
  private CapturedNames() {}

  /// Returns whether the SQL of one change would call an overload or a cast of another.
  ///
  /// @param written the objects that one change has written in `catalog`
  /// @param others those that the other change has written
  /// @param both the catalog with both changes
  public static boolean any(
      List<Descriptor> written,
      CatalogSnapshot catalog,
      List<Descriptor> others,
      CatalogSnapshot both) {
    return Lists.any(others, CapturedNames::mayCapture)
        && Lists.any(
            written,
            object -> Lists.any(StoredTexts.of(object), text -> differs(text, catalog, both)));
  }

  /// Returns whether the bound body of a routine would mean something else in a later catalog.
  public static boolean inRunningBody(Routine routine, CatalogSnapshot later) {
    FunctionDescriptor called = routine.descriptor();
    if (!called.bound()
        || (later.find(called.id()) instanceof FunctionDescriptor stored
            && stored.bound()
            && stored.body().equals(called.body()))) {
      return false;
    }
    StoredText.Slot slot = StoredText.Slot.of(StoredText.Kind.ROUTINE_BODY, 0);
    return differs(new StoredText(called, slot, called.body()), routine.catalog(), later);
  }

  /// The constructors of a range type are functions too.
  private static boolean mayCapture(Descriptor object) {
    return object instanceof FunctionDescriptor
        || object instanceof CustomObject
        || object instanceof UserDefinedType;
  }

  private static boolean differs(StoredText text, CatalogSnapshot catalog, CatalogSnapshot later) {
    BoundText before = TextBinder.bind(text, catalog);
    BoundText after = TextBinder.bind(text, later);
    return before.error() == null
        && (after.error() != null
            || !before.occurrences().equals(after.occurrences())
            || !labels(before).equals(labels(after)));
  }

  /// Returns the values of the literals that may have labels of enums.
  private static List<Optional<Object>> labels(BoundText text) {
    return text.literals().stream()
        .filter(each -> each.meant().type().isAlterable())
        .map(each -> Optional.ofNullable(each.meant().value()))
        .toList();
  }
}
