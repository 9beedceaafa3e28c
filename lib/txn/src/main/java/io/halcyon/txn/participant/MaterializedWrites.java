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
/// @param conflict the conflict if a precondition failed; otherwise null
/// @param response see {@link Patcher#response}
record MaterializedWrites(
    List<Write> writes, Response.@Nullable WriteConflict conflict, @Nullable Value response) {
  static MaterializedWrites of(ParticipantContext context, List<Write> writes, long at) {
    if (!Lists.any(writes, write -> write.kind() != Write.Kind.PUT)) {
      return new MaterializedWrites(writes, null, null);
    }
    List<Write> whole = new ArrayList<>(writes.size());
    Value answer = null;
    for (Write write : writes) {
      Version there =
          write.kind() == Write.Kind.PUT ? Version.ABSENT : context.state().at(write.key(), at);
      Write made = materialize(write, there.value(), context.patcher());
      if (made == null) {
        TxnRef by = context.writers().writer(write.key(), there.timestamp());
        return new MaterializedWrites(
            List.of(), new Response.WriteConflict(write.key(), there.timestamp(), by, true), null);
      }
      whole.add(made);
      if (write.kind() == Write.Kind.PATCH && write.value() != null && made.value() != null) {
        answer = context.patcher().response(made.value(), write.value());
      }
    }
    return new MaterializedWrites(whole, null, answer);
  }

  Value responseOr(Value given) {
    return response == null ? given : response;
  }

  private static @Nullable Write materialize(Write write, @Nullable Value stored, Patcher patcher) {
    if (write.kind() != Write.Kind.PATCH) {
      return stored == null ? write : null;
    }
    Value patch = write.value();
    if (stored == null || patch == null) {
      return stored != null && patcher.allowsBlindDelete(stored) ? write : null;
    }
    Value patched = patcher.patched(stored, patch);
    return patched == null ? null : new Write(write.key(), patched, write.basis());
  }
}
