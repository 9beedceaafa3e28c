package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.ScanRequest;
import io.halcyon.proto.v1.Write;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.privilege.KeyUse;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects a request's key accesses for authorization. Keys are stored keys. Not thread-safe.
public final class KeyUses {
  private final List<KeyUse> uses = new ArrayList<>();

  public List<KeyUse> list() {
    return uses;
  }

  /// Returns the accesses of a single-key operation.
  static List<KeyUse> ofPoint(OpRequest request) {
    int start = request.keyOffset();
    byte[] key = Arrays.copyOfRange(request.buffer(), start, start + request.keyLength());
    return List.of(KeyUse.of(request.kind().writes() ? KeyRight.WRITE : KeyRight.READ, key));
  }

  /// Returns the accesses of a call; empty for an internal call that clients may not send.
  static List<KeyUse> of(Call call) {
    KeyUses uses = new KeyUses();
    switch (call.getKindCase()) {
      case INCREMENT -> uses.incremented(call.getIncrement().getKey());
      case BATCH -> call.getBatch().getWritesList().forEach(uses::written);
      case CONDITIONAL -> uses.conditional(call.getConditional());
      case MULTI_GET -> call.getMultiGet().getKeysList().forEach(uses::read);
      case SCAN -> uses.scanned(call.getScan());
      case SHARD_SCAN,
          SHARD_MULTI_GET,
          SHARD_EXPORT,
          SHARD_LOAD,
          SHARD_DROP,
          SHARD_FRAGMENT,
          SHARD_SIZE,
          KIND_NOT_SET -> {
        // Rejected for every caller.
      }
    }
    return uses.list();
  }

  private void conditional(ConditionalRequest conditional) {
    for (Compare compare : conditional.getComparesList()) {
      read(compare.getKey());
    }
    conditional.getThenList().forEach(this::done);
    conditional.getOtherwiseList().forEach(this::done);
  }

  private void done(Operation operation) {
    switch (operation.getKindCase()) {
      case GET -> read(operation.getGet());
      case WRITE -> written(operation.getWrite());
      case KIND_NOT_SET -> {
        // Rejected for every caller.
      }
    }
  }

  private void scanned(ScanRequest scan) {
    ScanRange range = ScanRange.within(scan.getStart(), scan.getEnd(), scan.getReverse());
    if (!range.isEmpty()) {
      read(range.start().toByteArray(), range.end().toByteArray());
    }
  }

  /// @param end exclusive
  public void read(byte[] start, byte[] end) {
    uses.add(new KeyUse(KeyRight.READ, start, end));
  }

  public void read(ByteString key) {
    uses.add(KeyUse.of(KeyRight.READ, key.toByteArray()));
  }

  public void written(ByteString key) {
    uses.add(KeyUse.of(KeyRight.WRITE, key.toByteArray()));
  }

  /// An increment returns the new value, so it also counts as a read.
  private void incremented(ByteString key) {
    read(key);
    written(key);
  }

  public void written(Write write) {
    if (write.hasIncrement()) {
      incremented(write.getKey());
    } else {
      written(write.getKey());
    }
  }
}
