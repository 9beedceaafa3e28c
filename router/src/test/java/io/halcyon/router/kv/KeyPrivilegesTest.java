package io.halcyon.router.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.failure.Failure;
import io.halcyon.core.wire.OpBodyCodec;
import io.halcyon.core.wire.OpKind;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.v1.BatchRequest;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.ConditionalRequest;
import io.halcyon.proto.v1.IncrementRequest;
import io.halcyon.proto.v1.MultiGetRequest;
import io.halcyon.proto.v1.Operation;
import io.halcyon.proto.v1.ScanRequest;
import io.halcyon.proto.v1.Write;
import io.halcyon.router.access.Roles;
import io.halcyon.router.fake.Harness;
import io.halcyon.router.fake.Outcome;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/// Tests the privileges that each operation requires, for a role that may read `r/`, write `w/`,
/// and both read and write `b/`.
class KeyPrivilegesTest {
  private final Harness harness = new Harness(3, 1);

  @BeforeEach
  void limit() {
    harness.guard =
        new Roles()
            .set("r/", KeyRight.READ)
            .set("w/", KeyRight.WRITE)
            .set("b/", KeyRight.READ, KeyRight.WRITE)
            .guard();
  }

  @AfterEach
  void close() {
    harness.close();
  }

  private static void denied(Outcome outcome, String needed) {
    assertThat(outcome.failure())
        .isEqualTo(
            new Failure.Denied("permission denied for keys: GRANT %s allows it".formatted(needed)));
  }

  private static ByteString key(String key) {
    return ByteString.copyFrom(Harness.key(key));
  }

  private static Write put(String key) {
    return Write.newBuilder().setKey(key(key)).setPut(Write.Put.getDefaultInstance()).build();
  }

  private static Write delete(String key) {
    return Write.newBuilder().setKey(key(key)).setDelete(Write.Delete.getDefaultInstance()).build();
  }

  private Outcome write(Call.Builder call) {
    return harness.call(OpKind.WRITE_CALL, call.build());
  }

  private Outcome read(Call.Builder call) {
    return harness.call(OpKind.READ_CALL, call.build());
  }

  @Test
  void singleOperations() {
    harness.put("w/1", "x").body();
    harness.get("r/1").body();
    denied(harness.put("r/1", "x"), "WRITE ON KEYS 'r/1'");
    denied(harness.get("w/1"), "READ ON KEYS 'w/1'");
    byte[] delete = OpBodyCodec.delete(Harness.key("r/1"), harness.id());
    denied(harness.submit(OpKind.DELETE, delete, 10_000), "WRITE ON KEYS 'r/1'");
    assertThat(harness.admission.operations()).isZero();
  }

  @Test
  void incrementsTellTheNumber() {
    var increment = IncrementRequest.newBuilder().setDelta(1);
    write(Call.newBuilder().setIncrement(increment.setKey(key("b/1")))).body();
    denied(
        write(Call.newBuilder().setIncrement(increment.setKey(key("w/1")))), "READ ON KEYS 'w/1'");
  }

  @Test
  void eachKeyOfABatchCounts() {
    write(
            Call.newBuilder()
                .setBatch(BatchRequest.newBuilder().addWrites(put("w/1")).addWrites(put("b/1"))))
        .body();
    denied(
        write(
            Call.newBuilder()
                .setBatch(
                    BatchRequest.newBuilder().addWrites(put("w/1")).addWrites(delete("r/1")))),
        "WRITE ON KEYS 'r/1'");
    read(Call.newBuilder()
            .setMultiGet(MultiGetRequest.newBuilder().addKeys(key("r/1")).addKeys(key("b/1"))))
        .body();
    denied(
        read(
            Call.newBuilder()
                .setMultiGet(MultiGetRequest.newBuilder().addKeys(key("r/1")).addKeys(key("w/1")))),
        "READ ON KEYS 'w/1'");
  }

  @Test
  void whatIsComparedIsReadAndBothBranchesCount() {
    Compare exists =
        Compare.newBuilder().setKey(key("w/1")).setTarget(Compare.Target.EXISTS).build();
    Operation put = Operation.newBuilder().setWrite(put("b/1")).build();
    denied(
        write(
            Call.newBuilder()
                .setConditional(ConditionalRequest.newBuilder().addCompares(exists).addThen(put))),
        "READ ON KEYS 'w/1'");
    denied(
        write(
            Call.newBuilder()
                .setConditional(
                    ConditionalRequest.newBuilder()
                        .addThen(put)
                        .addOtherwise(Operation.newBuilder().setWrite(put("r/1"))))),
        "WRITE ON KEYS 'r/1'");
  }

  private Outcome scan(String start, String end) {
    return read(
        Call.newBuilder().setScan(ScanRequest.newBuilder().setStart(key(start)).setEnd(key(end))));
  }

  @Test
  void aScanCoversOnlyWhatMayBeRead() {
    scan("r/", "r0").body();
    scan("r/5", "r/7").body();
    denied(scan("r/", "r1"), "READ ON KEYS 'r'");
    denied(scan("w/", "w0"), "READ ON KEYS 'w/'");
    denied(read(Call.newBuilder().setScan(ScanRequest.getDefaultInstance())), "READ ON KEYS ''");
  }
}
