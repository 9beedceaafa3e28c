package io.halcyon.rpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.proto.v1.ClusterState;
import io.halcyon.proto.v1.NodeRecord;
import io.halcyon.proto.v1.NodeRecord.Liveness;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

class AddressBookTest {
  private final AddressBook book = new AddressBook(Map.of("self", ip("10.0.0.9")));

  private static InetAddress ip(String text) {
    return InetAddress.ofLiteral(text);
  }

  private static NodeRecord node(String host, String ip, Liveness liveness) {
    return NodeRecord.newBuilder()
        .setRpcAddress(host + ":7410")
        .setIp(ip)
        .setLiveness(liveness)
        .build();
  }

  private void learn(NodeRecord... nodes) {
    book.update(ClusterState.newBuilder().addAllNodes(List.of(nodes)).build());
  }

  @Test
  void nameAndAddressBelongToTheNodeThatIsThere() {
    learn(
        node("a", "10.0.0.2", Liveness.ACTIVE),
        node("a", "10.0.0.1", Liveness.DOWN),
        node("b", "10.0.0.2", Liveness.DOWN));
    assertThat(book.advertised("a")).isEqualTo(ip("10.0.0.2"));
    assertThat(book.advertised("b")).isNull();
  }

  @Test
  void aProcessKnowsBetterWhereItIsThanAnOldState() {
    learn(node("self", "10.0.0.1", Liveness.ACTIVE), node("a", "10.0.0.9", Liveness.ACTIVE));
    assertThat(book.advertised("self")).isEqualTo(ip("10.0.0.9"));
    assertThat(book.advertised("a")).as("it cannot be here, too").isNull();
  }

  @Test
  void whatIsNoAddressIsNotLookedUp() {
    learn(node("a", "localhost", Liveness.ACTIVE));
    assertThat(book.advertised("a")).isNull();
  }

  /// An IP literal stands in for a host name that DNS resolves.
  @Test
  void theNameServerComesSecondUnlessItLeadsToAnotherNode() throws UnknownHostException {
    NodeRecord moved = node("10.0.0.1", "10.0.0.2", Liveness.ACTIVE);
    learn(moved);
    assertThat(book.lookUp("10.0.0.1")).containsExactly(ip("10.0.0.2"), ip("10.0.0.1"));
    learn(moved, node("b", "10.0.0.1", Liveness.ACTIVE));
    assertThat(book.lookUp("10.0.0.1")).containsExactly(ip("10.0.0.2"));
  }

  @Test
  void watchersHearOfMovesOnly() {
    AtomicInteger moves = new AtomicInteger();
    learn(node("a", "10.0.0.1", Liveness.ACTIVE));
    var _ = book.watch("a", moves::incrementAndGet);
    learn(node("a", "10.0.0.1", Liveness.DOWN), node("b", "10.0.0.3", Liveness.ACTIVE));
    assertThat(moves).hasValue(0);
    learn(node("a", "10.0.0.2", Liveness.JOINING));
    assertThat(moves).hasValue(1);
  }
}
