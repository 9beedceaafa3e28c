package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.proto.v1.RouterList;
import io.halcyon.rpc.version.Build;
import org.junit.jupiter.api.Test;

class EraseCommandTest {
  @Test
  void aRouterThatWouldRefreshEveryViewIsRefused() {
    RouterList.Builder routers =
        RouterList.newBuilder().addRouters(Build.CURRENT.router(1, "new:7400"));
    assertThatCode(() -> EraseCommand.requireViewChoices(routers.build()))
        .doesNotThrowAnyException();

    routers.addRouters(Build.reported("0.5.0", 21, 22).router(2, "old:7400"));

    assertThatThrownBy(() -> EraseCommand.requireViewChoices(routers.build()))
        .hasMessageContaining("old:7400 would refresh every materialized view");
  }
}
