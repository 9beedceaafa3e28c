package io.halcyon.txnwire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.halcyon.core.tenant.Tenant;
import io.halcyon.core.tenant.WeightedTenant;
import io.halcyon.core.testing.SeededTest;
import io.halcyon.proto.internal.v1.Call;
import io.halcyon.proto.internal.v1.ShardFragmentRequest;
import io.halcyon.proto.internal.v1.TxnCall;
import io.halcyon.proto.internal.v1.TxnPrepare;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

class TenantTagTest {
  private static final WeightedTenant TENANT = new WeightedTenant(new Tenant(20_000, 7), 10_000, 1);

  private static WeightedTenant read(byte[] request) {
    return TenantTag.read(request, 0, request.length);
  }

  @Test
  void aTaggedRequestKeepsItsMeaning() throws InvalidProtocolBufferException {
    var page = ShardFragmentRequest.newBuilder().setReadTimestamp(5).build();
    byte[] call =
        TenantTag.append(Call.newBuilder().setShardFragment(page).build().toByteArray(), TENANT);
    byte[] chunk =
        TenantTag.append(
            TxnCall.newBuilder().setPrepare(TxnPrepare.getDefaultInstance()).build().toByteArray(),
            TENANT);

    assertThat(read(call)).isEqualTo(TENANT);
    assertThat(read(chunk)).isEqualTo(TENANT);
    assertThat(Call.parseFrom(call).getShardFragment()).isEqualTo(page);
    assertThat(TxnCodec.isCommitChunk(chunk, 0, chunk.length)).isTrue();
  }

  @Test
  void theTagNeverTakesARequestBeyondALimit() {
    assertThat(TenantTag.append(new byte[(2 << 20) - 3], TENANT)).hasSize((2 << 20) - 3);
    assertThat(TenantTag.append(new byte[4 << 20], TENANT)).hasSize(4 << 20);
  }

  @Test
  void aRequestOfAnOlderRouterIsTheClustersOwnWork() {
    assertThat(read(TxnCall.newBuilder().setPrepare(TxnPrepare.newBuilder()).build().toByteArray()))
        .isEqualTo(WeightedTenant.SYSTEM);
  }

  @SeededTest(runs = 500)
  void aDamagedRequestStillHasATenant(RandomGenerator random) {
    byte[] request = TenantTag.append(new byte[] {10, 0}, TENANT);
    request[random.nextInt(request.length)] = (byte) random.nextInt();

    assertThat(TenantTag.read(request, 0, random.nextInt(request.length + 1)).databaseWeight())
        .isPositive();
  }
}
