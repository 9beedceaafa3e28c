package io.halcyon.txn.participant;

import io.halcyon.core.runtime.Lists;
import io.halcyon.txn.record.TxnRef;
import io.halcyon.txn.record.Value;
import io.halcyon.txn.record.Version;
import io.halcyon.txn.record.Write;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/// The result of checking the preconditions of writes and applying their patches at the write
/// timestamp. It also holds at any later timestamp, because the keys are locked and have no later
/// versions.
///
/// @param writes the writes with complete values
/// @param unmet the conflict if a precondition failed; otherwise null
/// @param answer see {@link Patcher#answer}
record WholeWrites(
    List<Write> writes, Response.@Nullable WriteConflict unmet, @Nullable Value answer) {
  static WholeWrites of(Scene scene, List<Write> writes, long at) {
    if (!Lists.any(writes, write -> write.kind() != Write.Kind.PUT)) {
      return new WholeWrites(writes, null, null);
    }
    List<Write> whole = new ArrayList<>(writes.size());
    Value answer = null;
    for (Write write : writes) {
      Version there =
          write.kind() == Write.Kind.PUT ? Version.ABSENT : scene.state().at(write.key(), at);
      Write made = over(write, there.value(), scene.patcher());
      if (made == null) {
        TxnRef by = scene.writers().writer(write.key(), there.timestamp());
        return new WholeWrites(
            List.of(), new Response.WriteConflict(write.key(), there.timestamp(), by, true), null);
      }
      whole.add(made);
      if (write.kind() == Write.Kind.PATCH && write.value() != null && made.value() != null) {
        answer = scene.patcher().answer(made.value(), write.value());
      }
    }
    return new WholeWrites(whole, null, answer);
  }

  Value answerOr(Value given) {
    return answer == null ? given : answer;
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
