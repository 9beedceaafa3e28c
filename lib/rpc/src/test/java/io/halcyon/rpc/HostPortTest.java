package io.halcyon.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.ManagedChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class HostPortTest {
  @ParameterizedTest
  @CsvSource({
    "db.example:7400, db.example, db.example:7400",
    "127.0.0.1:0, 127.0.0.1, 127.0.0.1:0",
    "[::1]:7400, ::1, [::1]:7400",
    "[::]:7400, ::, [::]:7400",
    "[2001:DB8:0:0:0:0:0:01]:1, 2001:db8::1, [2001:db8::1]:1",
    "2001:db8::1:7410, 2001:db8::1, [2001:db8::1]:7410",
    "[fe80::1%eth0]:7400, fe80::1%eth0, [fe80::1%eth0]:7400"
  })
  void anAddressHasOneTextWhichChannelsAccept(String typed, String host, String canonical) {
    HostPort address = HostPort.parse(typed);
    assertThat(address.host()).isEqualTo(host);
    assertThat(address).hasToString(canonical).isEqualTo(HostPort.parse(canonical));

    try (EventLoops ofClient = EventLoops.start(1);
        EventLoops ofServer =
            EventLoops.ofServer(null, new AddressBook(Map.of()), NioSocketChannel::new)) {
      for (EventLoops loops : new EventLoops[] {ofClient, ofServer}) {
        // A channel connects only at its first call.
        ManagedChannel channel = Channels.open(typed, loops);
        channel.shutdownNow();
        assertThat(channel.authority()).isEqualTo(canonical);
      }
    }
  }

  @ParameterizedTest
  @ValueSource(
      strings = {"", "db", "db:", ":1", "db:65536", "db:-1", "::1", "[::1]", "[::1:1", "[db]:1"})
  void whatIsNoAddressIsRefused(String typed) {
    assertThatThrownBy(() -> HostPort.parse(typed))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("address must be host:port: " + typed);
  }
}
