package io.halcyon.router.txn.kv;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.halcyon.core.key.StoredKey;
import io.halcyon.proto.v1.Compare;
import io.halcyon.proto.v1.OneShotStep;
import io.halcyon.proto.v1.TxnBegin;
import io.halcyon.proto.v1.TxnCommit;
import io.halcyon.proto.v1.TxnCondition;
import io.halcyon.proto.v1.TxnDelete;
import io.halcyon.proto.v1.TxnGet;
import io.halcyon.proto.v1.TxnLockKeys;
import io.halcyon.proto.v1.TxnPut;
import io.halcyon.proto.v1.TxnRequest;
import io.halcyon.proto.v1.TxnScan;
import io.halcyon.proto.v1.Write;
import io.halcyon.sql.auth.privilege.KeyAccess;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

class TxnKeyAccessesTest {
  private static ByteString key(String key) {
    return ByteString.copyFromUtf8(key);
  }

  /// Writes uses as `READ a`, or `READ a..b`.
  private static List<String> texts(List<KeyAccess> uses) {
    return uses.stream()
        .map(access -> {
          boolean point =
              access.end().length == access.start().length + 1
                  && access.end()[access.start().length] == 0;
          return access.privilege()
              + " "
              + text(access.start())
              + (point ? "" : ".." + text(access.end()));
        })
        .toList();
  }

  private static String text(byte[] stored) {
    return stored[0] == StoredKey.KV
        ? new String(stored, 1, stored.length - 1, StandardCharsets.UTF_8)
        : "end";
  }

  private static List<String> of(TxnRequest.Builder request) {
    return texts(TxnKeyAccesses.of(request.build()));
  }

  @Test
  void ofEachStatement() {
    TxnRequest.Builder request = TxnRequest.newBuilder();
    assertThat(of(request.setGet(TxnGet.newBuilder().addKeys(key("a")).addKeys(key("b")))))
        .containsExactly("READ a", "READ b");
    assertThat(of(request.setPut(TxnPut.newBuilder().setKey(key("a"))))).containsExactly("WRITE a");
    assertThat(of(request.setDelete(TxnDelete.newBuilder().setKey(key("a")))))
        .containsExactly("WRITE a");
    assertThat(of(request.setLock(TxnLockKeys.newBuilder().addKeys(key("a")))))
        .containsExactly("READ a", "WRITE a");
    assertThat(of(request.setScan(TxnScan.newBuilder().setStart(key("a")).setEnd(key("c")))))
        .containsExactly("READ a..c");
    assertThat(of(request.setScan(TxnScan.getDefaultInstance()))).containsExactly("READ ..end");
    assertThat(of(request.setScan(TxnScan.newBuilder().setStart(key("b")).setEnd(key("a")))))
        .isEmpty();
    assertThat(of(request.setBegin(TxnBegin.newBuilder().setAnchor(key("a")))))
        .containsExactly("WRITE a");
    assertThat(of(request.setBegin(TxnBegin.getDefaultInstance()))).isEmpty();
    assertThat(of(request.setCommit(TxnCommit.getDefaultInstance()))).isEmpty();
  }

  @Test
  void ofAProgramWhicheverBranchesItTakes() {
    TxnCondition atLeast =
        TxnCondition.newBuilder()
            .setNumberAtLeast(TxnCondition.NumberBound.newBuilder().setKey(key("stock")))
            .build();
    TxnCondition exists =
        TxnCondition.newBuilder().setCompare(Compare.newBuilder().setKey(key("open"))).build();
    Write sold =
        Write.newBuilder()
            .setKey(key("sold"))
            .setIncrement(Write.Increment.getDefaultInstance())
            .build();
    OneShotStep branch =
        OneShotStep.newBuilder()
            .setBranch(
                OneShotStep.Branch.newBuilder()
                    .addConditions(atLeast)
                    .addThen(OneShotStep.newBuilder().setWrite(sold))
                    .addOtherwise(OneShotStep.newBuilder().setGet(key("next"))))
            .build();
    OneShotStep require =
        OneShotStep.newBuilder()
            .setRequire(OneShotStep.Require.newBuilder().addConditions(exists))
            .build();
    assertThat(texts(TxnKeyAccesses.of(List.of(require, branch))))
        .containsExactly("READ open", "READ stock", "READ sold", "WRITE sold", "READ next");
  }
}
