package io.halcyon.cli.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.Run;
import io.halcyon.rpc.FreePorts;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class AdminOptionsTest {
  @ParameterizedTest
  @ValueSource(strings = {"remove s4294967297", "split 2147483648", "split s18446744073709551615"})
  void aShardIdBeyondTheRangeIsRefusedBeforeAnyRequest(String command) {
    String line = "admin shard " + command + " --router=127.0.0.1:" + FreePorts.take();

    Run run = Run.halcyon(List.of(line.split(" ", -1)));

    assertThat(run.err()).contains("there is no shard s" + command.replaceAll("\\D", ""));
    assertThat(run.code()).isEqualTo(2);
  }
}
