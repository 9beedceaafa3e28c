package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// What comes of writes at their timestamp, by their kinds. That holds at any later one, too: their
/// keys are locked and have no later versions.
///
/// @param writes with whole values
/// @param unmet why they cannot be; null if they can
record WholeWrites(List<Write> writes, Response.@Nullable WriteConflict unmet) {
  static WholeWrites of(Scene scene, List<Write> writes, long at) {
    if (!Lists.any(writes, write -> write.kind() != Write.Kind.PUT)) {
      return new WholeWrites(writes, null);
    }
    List<Write> whole = new ArrayList<>(writes.size());
    for (Write write : writes) {
      Version there =
          write.kind() == Write.Kind.PUT ? Version.ABSENT : scene.state().at(write.key(), at);
      Write made = over(write, there.value(), scene.patcher());
      if (made == null) {
        TxnRef by = scene.writers().writer(write.key(), there.timestamp());
        return new WholeWrites(
            List.of(), new Response.WriteConflict(write.key(), there.timestamp(), by, true));
      }
      whole.add(made);
    }
    return new WholeWrites(whole, null);
  }

  private static @Nullable Write over(Write write, @Nullable Value stored, Patcher patcher) {
    if (write.kind() != Write.Kind.PATCH) {
      return stored == null ? write : null;
    }
    Value patch = write.value();
    if (stored == null || patch == null) {
      return stored != null && patcher.goesAlone(stored) ? write : null;
    }
    Value patched = patcher.patched(stored, patch);
    return patched == null ? null : new Write(write.key(), patched, write.basis());
  }
}
