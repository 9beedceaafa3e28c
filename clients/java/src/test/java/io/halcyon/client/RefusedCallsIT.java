package io.halcyon.client;

import static io.halcyon.client.HalcyonClientIT.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Status;
import io.halcyon.core.failure.Failure;
import io.halcyon.rpc.Failures;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/// A write that no router has started fails with its cause, and is not ambiguous.
class RefusedCallsIT {
  @RegisterExtension
  final Connected connected = new Connected(new FakeTransactions(new FakeTransactions.Cluster()));

  private static Runnable transaction(HalcyonClient client) {
    return () ->
        client.transact(txn -> {
          txn.put("a", "1");
          return 0;
        });
  }

  private List<Failure> failuresAfter(Status refusal) {
    connected.router().refusal = refusal.withDescription("the cause").asRuntimeException();
    try (HalcyonClient client = HalcyonClient.connect(connected.router().address())) {
      return List.of(failureOf(() -> client.put("a", "1")), failureOf(transaction(client)));
    }
  }

  @Test
  void aRefusedLoginIsInvalid() {
    assertThat(failuresAfter(Status.UNAUTHENTICATED))
        .containsOnly(new Failure.Invalid("login refused: the cause"));
  }

  @Test
  void aRoleWithoutPrivilegesIsDenied() {
    assertThat(failuresAfter(Status.PERMISSION_DENIED))
        .containsOnly(new Failure.Denied("the cause"));
  }

  @Test
  void aRoutersLimitOfTransactionsIsAnOverload() {
    Failure full = new Failure.Overloaded("too many sessions", Duration.ofHours(1));
    connected.router().refusal = Failures.exception(full);
    assertThat(failureOf(transaction(connected.client()))).isEqualTo(full);
  }

  @Test
  void aRefusedConnectionIsNotAmbiguous() throws IOException {
    try (Socket notListening = new Socket()) {
      notListening.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
      try (HalcyonClient client =
          HalcyonClient.builder()
              .addresses("127.0.0.1:" + notListening.getLocalPort())
              .retry(RetryPolicy.NEVER)
              .build()) {
        Runnable program = () -> client.execute(Program.of(Write.put("a", "1")));
        Runnable transaction =
            () ->
                client.transact(
                    TransactionOptions.DEFAULT.attemptsMax(1),
                    txn -> {
                      txn.put("a", "1");
                      return 0;
                    });
        assertThat(failureOf(transaction)).isInstanceOf(Failure.Unavailable.class);
        assertThat(failureOf(program)).isInstanceOf(Failure.Unavailable.class);
      }
    }
  }

  @Test
  void aLoginThatIsRefusedAfterAnUnansweredAttemptIsAmbiguous() {
    Failure refused = Failures.fromStatus(Status.UNAUTHENTICATED, null);
    connected.router().failNext(1, new Failure.Ambiguous("the leader was lost"));
    connected.router().failNext(1, refused);
    assertThat(failureOf(() -> connected.client().put("a", "1")))
        .isEqualTo(new Failure.Ambiguous(refused.message()));
  }
}
