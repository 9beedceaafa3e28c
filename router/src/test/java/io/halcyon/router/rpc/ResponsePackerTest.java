package io.halcyon.router.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.SqlDone;
import io.halcyon.proto.v1.SqlEnd;
import io.halcyon.proto.v1.SqlResponse;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ResponsePackerTest {
  private static final SqlResponse END =
      SqlResponse.newBuilder().setEnd(SqlEnd.getDefaultInstance()).build();

  private final List<SqlResponse> sent = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final ResponsePacker packer = new ResponsePacker(sent::add, timers::add);

  private static SqlResponse done(String tag) {
    return SqlResponse.newBuilder().setDone(SqlDone.newBuilder().setTag(tag)).build();
  }

  @Test
  void aShortStatementIsOneMessageAndStatementsShareATimer() {
    for (int i = 0; i < 2; i++) {
      List.of(done("a"), done("b"), END).forEach(packer::add);
    }
    SqlResponse packed = END.toBuilder().addEarlier(done("a")).addEarlier(done("b")).build();
    assertThat(sent).containsExactly(packed, packed);
    assertThat(timers).hasSize(1);
  }

  @Test
  void theTimerSendsWhatASlowStatementHoldsBack() {
    for (String tag : List.of("a", "b")) {
      packer.add(done(tag));
      timers.removeFirst().run();
    }
    assertThat(sent).containsExactly(done("a"), done("b"));
  }

  @Test
  void aLargeResponseTravelsAloneAndInOrder() {
    SqlResponse large = done("x".repeat(ResponsePacker.HELD_BYTES_MAX));
    List.of(done("a"), large, END).forEach(packer::add);
    assertThat(sent).containsExactly(done("a"), large, END);
  }

  @Test
  void whatIsHeldIsBounded() {
    SqlResponse third = done("x".repeat(ResponsePacker.HELD_BYTES_MAX / 3));
    for (int i = 0; i < 5; i++) {
      packer.add(third);
    }
    assertThat(sent).extracting(SqlResponse::getEarlierCount).containsExactly(1, 1);
  }
}
