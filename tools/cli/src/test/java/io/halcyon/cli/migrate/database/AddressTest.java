package io.halcyon.cli.migrate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

class AddressTest {
  @Test
  void aUriBecomesAConnectionStringThatAloneShowsThePassword() {
    Address address =
        Address.parse(Side.TARGET, "postgresql://ann@r1,[::1]:7500/my%20shop?sslmode=require")
            .withPassword("it's\\");

    assertThat(address.connectionString())
        .isEqualTo(
            "host='r1,::1' port='7432,7500' dbname='my shop' user='ann' password='it\\'s\\\\'"
                + " sslmode='require'");
    assertThat(address).hasToString("Halcyon at r1:7432,[::1]:7500/my shop");
  }

  @Test
  void aPasswordInTheUriIsRefusedAndNotRepeated() {
    for (String uri : List.of("postgres://a:secret@h/d", "postgres://h/d?password=secret")) {
      assertThatThrownBy(() -> Address.parse(Side.SOURCE, uri))
          .hasMessageContaining("--source-password-file")
          .hasMessageNotContaining("secret");
    }
  }
}
