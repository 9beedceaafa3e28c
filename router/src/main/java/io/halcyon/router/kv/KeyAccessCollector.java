package io.halcyon.router.kv;

import com.google.protobuf.ByteString;
import io.halcyon.core.wire.OpKind;
import io.halcyon.core.wire.OpRequest;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.ScanRequest;
import io.halcyon.proto.v1.Write;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Collects a request's key accesses for authorization. Keys are stored keys. Not thread-safe.
public final class KeyAccessCollector {
  private final List<KeyAccess> accesses = new ArrayList<>();

  public List<KeyAccess> list() {
    return accesses;
  }

  /// Returns the accesses of a single-key operation.
  static List<KeyAccess> ofPoint(OpRequest request) {
    int start = request.keyOffset();
    byte[] key = Arrays.copyOfRange(request.buffer(), start, start + request.keyLength());
    if (request.kind() == OpKind.PUT) {
      return List.of(KeyAccess.ofPut(key, request.valueLength()));
    }
    return List.of(KeyAccess.of(request.kind().writes() ? KeyRight.WRITE : KeyRight.READ, key));
  }

  /// Returns the accesses of a call; empty for an internal call that clients may not send.
  static List<KeyAccess> of(Call call) {
    KeyAccessCollector accesses = new KeyAccessCollector();
    switch (call.getKindCase()) {
      case INCREMENT -> accesses.addIncrement(call.getIncrement().getKey());
      case BATCH -> call.getBatch().getWritesList().forEach(accesses::addWrite);
      case CONDITIONAL -> accesses.addConditional(call.getConditional());
      case MULTI_GET -> call.getMultiGet().getKeysList().forEach(accesses::addRead);
      case SCAN -> accesses.addScan(call.getScan());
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
    return accesses.list();
  }

  private void addConditional(ConditionalRequest conditional) {
    for (Compare compare : conditional.getComparesList()) {
      addRead(compare.getKey());
    }
    conditional.getThenList().forEach(this::addOperation);
    conditional.getOtherwiseList().forEach(this::addOperation);
  }

  private void addOperation(Operation operation) {
    switch (operation.getKindCase()) {
      case GET -> addRead(operation.getGet());
      case WRITE -> addWrite(operation.getWrite());
      case KIND_NOT_SET -> {
        // Rejected for every caller.
      }
    }
  }

  private void addScan(ScanRequest scan) {
    ScanRange range = ScanRange.within(scan.getStart(), scan.getEnd(), scan.getReverse());
    if (!range.isEmpty()) {
      addRead(range.start().toByteArray(), range.end().toByteArray());
    }
  }

  /// @param end exclusive
  public void addRead(byte[] start, byte[] end) {
    accesses.add(new KeyAccess(KeyRight.READ, start, end));
  }

  public void addRead(ByteString key) {
    accesses.add(KeyAccess.of(KeyRight.READ, key.toByteArray()));
  }

  public void addWrite(ByteString key) {
    accesses.add(KeyAccess.of(KeyRight.WRITE, key.toByteArray()));
  }

  public void addPut(ByteString key, int valueBytes) {
    accesses.add(KeyAccess.ofPut(key.toByteArray(), valueBytes));
  }

  /// An increment returns the new value, so it also counts as a read.
  private void addIncrement(ByteString key) {
    addRead(key);
    addPut(key, Long.BYTES);
  }

  public void addWrite(Write write) {
    if (write.hasIncrement()) {
      addIncrement(write.getKey());
    } else if (write.hasPut()) {
      addPut(write.getKey(), write.getPut().getValue().size());
    } else {
      addWrite(write.getKey());
    }
  }
}
