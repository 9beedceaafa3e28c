package io.halcyon.rpc.trace;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class TracingTest {
  private static final String PARENT = "00-" + "a".repeat(32) + "-" + "b".repeat(16);

  /// Accepts connections and never answers.
  private static ServerSocket silentCollector() throws IOException {
    return new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
  }

  private static Tracing open(ServerSocket collector, double ratio) {
    return Tracing.open(
        "http://localhost:" + collector.getLocalPort() + "/v1/traces", ratio, "test", "1");
  }

  @Test
  void theCallerDecidesWhatIsSampledAndElseTheRatio() throws IOException {
    try (var collector = silentCollector();
        Tracing none = open(collector, 0);
        Tracing all = open(collector, 1)) {
      assertThat(none.request("r", PARENT + "-01").traceparent()).contains("a".repeat(32));
      assertThat(none.request("r", "").sampled()).isFalse();
      assertThat(all.request("r", PARENT + "-00").sampled()).isFalse();
      assertThat(all.request("r", "malformed").sampled()).isTrue();
    }
    assertThat(Tracing.open("", 1, "test", "1").request("r", PARENT + "-01"))
        .isSameAs(TraceSpan.NONE);
  }

  @Test
  void aSilentCollectorBlocksNothingAndRequestsHaveFewSpans() throws IOException {
    try (var collector = silentCollector();
        Tracing tracing = open(collector, 1)) {
      for (int request = 0; request < 20; request++) {
        TraceSpan span = tracing.request("r", "");
        assertThat(IntStream.range(0, 2_000).filter(_ -> span.past("step", 0, 0).sampled()).count())
            .isEqualTo(OtlpTracing.SPANS_PER_REQUEST_MAX - 1);
      }
    }
  }

  @Test
  void anEndpointMustBeAWholeUrl() {
    for (String wrong :
        List.of(
            "localhost:4318",
            "http://localhost:4318",
            "http://me:secret@localhost/v1/traces",
            "http://a b/")) {
      assertThatThrownBy(() -> Tracing.requireEndpoint("the.setting", wrong))
          .hasMessageStartingWith("the.setting")
          .hasMessageNotContaining("secret");
    }
  }
}
