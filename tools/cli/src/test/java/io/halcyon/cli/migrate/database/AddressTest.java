package io.halcyon.cli.migrate.database;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class AddressTest {
  @TempDir Path home;

  @Test
  void aUriBecomesAConnectionStringThatAloneShowsThePassword() {
    Address address =
        Address.parse(Side.TARGET, "postgresql://ann@r1,[::1]:7500/my%20shop?sslmode=require")
            .withPassword("it's\\");

    assertThat(address.connectionString())
        .isEqualTo(
            "host=r1,::1 port=7432,7500 dbname='my shop' user=ann password='it\\'s\\\\' sslmode=require");
    assertThat(address).hasToString("Halcyon at r1:7432,[::1]:7500/my shop");
  }

  @Test
  void aUserNameMayContainAnAtSign() {
    assertThat(Address.parse(Side.SOURCE, "postgresql://ann@server@h/d").user())
        .isEqualTo("ann@server");
  }

  @Test
  void aPasswordInTheUriIsRefusedAndNotRepeated() {
    for (String uri :
        List.of(
            "postgres://a:secret@h/d",
            "postgres://h/d?password=secret",
            "host=h password=a secret=b")) {
      assertThatThrownBy(() -> Address.parse(Side.SOURCE, uri))
          .hasMessageContaining("--source-password-file")
          .hasMessageNotContaining("secret");
    }
  }

  @Test
  void variablesFillInWhatTheTextLeavesOut() {
    Map<String, String> variables =
        Map.of(
            "PGHOST", "h", "PGPORT", "6000", "PGUSER", "ann", "PGDATABASE", "d", "PGPASSWORD", "p");

    assertThat(parse("postgresql://", variables).withStoredPassword().connectionString())
        .isEqualTo("host=h port=6000 dbname=d user=ann password=p");
    assertThat(parse("host=a,b port=1, user=bo", variables).connectionString())
        .isEqualTo("host=a,b port=1,5432 dbname=d user=bo password=p");
    assertThat(Address.parse(Side.TARGET, "sslmode=disable", variables).database()).isEmpty();
  }

  @Test
  void theServersCheckTheCertificateAsTheCommandDoes() {
    Address local =
        parse("postgresql://ann@h/d?sslrootcert=ca.crt", Map.of("PGSSLMODE", "require"));

    assertThat(local.connectionString())
        .contains("sslmode=verify-ca", Path.of("ca.crt").toAbsolutePath().toString());
    assertThat(parse("host=h sslrootcert=system", Map.of()).connectionString())
        .endsWith("sslmode=verify-full sslrootcert=system");
    assertThat(local.seenAs("postgresql://inner?sslrootcert=certs/ca.crt").connectionString())
        .isEqualTo(
            "host=inner port=5432 dbname=d user=ann sslmode=verify-ca sslrootcert=certs/ca.crt");
    assertThat(local.seenAs("postgresql://inner?sslmode=require").connectionString())
        .isEqualTo("host=inner port=5432 dbname=d user=ann sslmode=require");
  }

  @Test
  void whatCannotBeHonouredIsRefusedByName() throws IOException {
    Map.of(
            "PGSSLMODE",
            "verify_full",
            "PGSERVICE",
            "shop",
            "PGSSLCRL",
            "a",
            "PGGSSENCMODE",
            "require")
        .forEach((name, value) ->
            assertThatThrownBy(() -> parse("postgresql://h/d", Map.of(name, value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(name));
    Map.of(
            "postgresql://h/d?sslcrl=a", "\"sslcrl\"",
            "postgresql://h/d?sslmode=yes", "\"sslmode\"",
            "postgresql://h:65536/d", "\"port\"",
            "postgresql:///d", "no host",
            "h:5432", "postgresql://USER",
            "", "postgresql://USER")
        .forEach((text, message) ->
            assertThatThrownBy(() -> parse(text, Map.of()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message));
    Files.createFile(Files.createDirectory(home.resolve(".postgresql")).resolve("root.crl"));
    assertThatThrownBy(() -> parse("host=h sslrootcert=ca.crt", Map.of()))
        .hasMessageContaining("root.crl");
  }

  private Address parse(String text, Map<String, String> variables) {
    Map<String, String> environment = new HashMap<>(variables);
    environment.put("HOME", home.toString());
    return Address.parse(Side.SOURCE, text, environment);
  }
}
