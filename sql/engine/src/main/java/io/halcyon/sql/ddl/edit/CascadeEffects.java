package io.halcyon.sql.ddl.edit;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.CatalogSnapshot;
import io.halcyon.sql.catalog.DescriptorDiff;
import io.halcyon.sql.error.SqlError;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;

/// Records the cascading effects on other objects when a statement drops or alters an object. These
/// effects need privileges only on the original object. Otherwise any user could block an owner's
/// DDL by creating a dependent object.
///
/// Descriptor diffs are recorded, not objects, so the statement's other changes to the same objects
/// still undergo privilege checks. An instance serves one statement.
public final class CascadeEffects {
  private final List<String> dropped = new ArrayList<>();

  private final CatalogEditor editor;
  private final Map<Integer, DescriptorDiff> exemptDiffs = new HashMap<>();
  private boolean cascading;

  CascadeEffects(CatalogEditor editor) {
    this.editor = editor;
  }

  /// Drops an object or one of its indexes. The user must own the object or its schema.
  public void runDrop(int object, int schemaId, Runnable drop) {
    run(user -> user.requireOwner(user.owns(schemaId) ? schemaId : object), drop);
  }

  /// Alters an object that the user must own. The change to that object itself is not exempt from
  /// privilege checks.
  public void runAlter(int object, Runnable change) {
    run(user -> user.requireOwner(object), change);
    if (!cascading) {
      exemptDiffs.remove(object);
    }
  }

  /// Runs a change and records its catalog diffs as exempt from privilege checks.
  ///
  /// @param check throws if the user lacks privileges; skipped if this change is itself a cascading
  ///   effect
  public void run(Consumer<PrivilegeChecker> check, Runnable change) {
    if (cascading) {
      change.run();
      return;
    }
    check.accept(editor.privilegeChecker());
    CatalogSnapshot before = editor.snapshot();
    cascading = true;
    try {
      change.run();
    } finally {
      cascading = false;
    }
    for (DescriptorDiff each : DescriptorDiff.between(before, editor.snapshot())) {
      exemptDiffs.merge(each.latest().id(), each, CascadeEffects::merge);
    }
  }

  private static DescriptorDiff merge(DescriptorDiff first, DescriptorDiff next) {
    return Objects.equals(first.newDescriptor(), next.oldDescriptor())
        ? new DescriptorDiff(first.oldDescriptor(), next.newDescriptor())
        : next;
  }

  /// Returns whether the recorded effects are the statement's only change to a pre-existing object.
  public boolean covers(DescriptorDiff diff) {
    return diff.oldDescriptor() != null && diff.equals(exemptDiffs.get(diff.latest().id()));
  }

  /// Records an object that `CASCADE` drops, for the notice to the client.
  ///
  /// @param object a description such as `view v`
  public void recordDrop(String object) {
    dropped.add("drop cascades to " + object);
  }

  /// Sends the notice about the dropped objects.
  public void report() {
    if (dropped.size() == 1) {
      editor.notice(dropped.getFirst());
    } else if (!dropped.isEmpty()) {
      String count = "drop cascades to %d other objects".formatted(dropped.size());
      editor
          .session()
          .services()
          .notices()
          .send(
              new SqlError(SqlState.SUCCESSFUL_COMPLETION, count)
                  .withDetail(String.join("\n", dropped)));
    }
  }
}
