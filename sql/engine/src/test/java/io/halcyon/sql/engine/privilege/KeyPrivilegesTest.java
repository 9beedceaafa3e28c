package io.halcyon.sql.engine.privilege;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.core.hlc.SystemClock;
import io.halcyon.core.key.StoredKey;
import io.halcyon.sql.auth.privilege.KeyAccess;
import io.halcyon.sql.auth.privilege.KeyPrivileges;
import io.halcyon.sql.auth.privilege.PrivilegeChecker;
import io.halcyon.sql.catalog.DescriptorCodec;
import io.halcyon.sql.catalog.RoleDescriptor;
import io.halcyon.sql.catalog.RoleDescriptor.KeyRight;
import io.halcyon.sql.engine.DistributedSqlEngine;
import io.halcyon.sql.engine.EngineConfig;
import io.halcyon.sql.engine.EngineRunner;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.parser.Parser;
import io.halcyon.sql.printer.Printer;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/// Rights on keys that begin alike: how they are given, and what they allow.
class KeyPrivilegesTest {
  private final EngineRunner owner = new EngineRunner();

  @BeforeEach
  void make() {
    owner.run("create user alice");
    owner.run("create role sales");
  }

  private KeyPrivileges rights(String user) {
    DistributedSqlEngine engine =
        new DistributedSqlEngine(owner.storage, EngineConfig.DEFAULT, SystemClock.INSTANCE);
    return PrivilegeChecker.of(engine.catalog(), user).keyPrivileges();
  }

  private static byte[] stored(String key) {
    return StoredKey.kv(key.getBytes(StandardCharsets.ISO_8859_1));
  }

  private static KeyAccess read(String from, String to) {
    return new KeyAccess(KeyRight.READ, stored(from), stored(to));
  }

  private boolean may(KeyRight right, String key) {
    return rights("alice").allows(KeyAccess.of(right, stored(key)));
  }

  @Test
  void keysThatBeginAlikeAreAllowedUntilTheyAreRevoked() {
    owner.run("grant read on keys 'orders/' to alice");
    assertThat(may(KeyRight.READ, "orders/1")).isTrue();
    assertThat(may(KeyRight.READ, "orders/")).isTrue();
    assertThat(may(KeyRight.READ, "orders")).isFalse();
    assertThat(may(KeyRight.READ, "orders0")).isFalse();
    assertThat(may(KeyRight.WRITE, "orders/1")).isFalse();

    owner.run("grant all on keys 'orders/', 'parcels/' to alice");
    owner.run("revoke read on keys 'orders/' from alice");
    assertThat(may(KeyRight.READ, "orders/1")).isFalse();
    assertThat(may(KeyRight.WRITE, "orders/1")).isTrue();
    assertThat(may(KeyRight.READ, "parcels/1")).isTrue();
  }

  @Test
  void rightsComeThroughRolesAndFromEverybody() {
    owner.run("grant read, write on keys 'orders/' to sales");
    assertThat(rights("alice").allowsNone()).isTrue();
    owner.run("grant sales to alice");
    assertThat(may(KeyRight.WRITE, "orders/1")).isTrue();
    owner.run("grant read on keys 'news/' to public");
    assertThat(may(KeyRight.READ, "news/1")).isTrue();

    assertThat(rights("alice").allowsAll()).isFalse();
    owner.run("grant halcyon_kv to alice");
    assertThat(rights("alice").allowsAll()).isTrue();
    assertThat(rights("halcyon").allowsAll()).isTrue();
  }

  @Test
  void aRangeMayBeAllowedByNeighboursTogether() {
    owner.run("grant read on keys 'a', 'b', 'b/c', 'd' to alice");
    assertThat(rights("alice").allows(read("a", "c"))).isTrue();
    assertThat(rights("alice").allows(read("b", "b/"))).isTrue();
    assertThat(rights("alice").allows(read("a", "c\0"))).isFalse();
    assertThat(rights("alice").allows(read("a", "e"))).isFalse();
    assertThat(rights("alice").allows(read("", "b"))).isFalse();
  }

  @ParameterizedTest
  @CsvSource({
    "orders/, orders0, orders/",
    "orders/1, orders/2, orders/1",
    "orders/1, orders/3, orders/",
    "orders/1, orders/19, orders/1",
    "a, c, ''",
    "it's, it't, it''s",
  })
  void aRefusalSaysWhatWouldAllowTheRange(String from, String to, String prefix) {
    assertThat(KeyPrivileges.denied(read(from, to)).message())
        .isEqualTo(
            "permission denied for keys: GRANT READ ON KEYS '%s' allows it".formatted(prefix));
  }

  @Test
  void aRefusalOfOneKeyNamesIt() {
    assertThat(KeyPrivileges.denied(KeyAccess.of(KeyRight.WRITE, stored("x/\u00ff"))).message())
        .isEqualTo("permission denied for keys: GRANT WRITE ON KEYS 'x/\\377' allows it");
    assertThat(
            KeyPrivileges.denied(KeyAccess.of(KeyRight.WRITE, stored("k".repeat(8_000)))).message())
        .hasSizeLessThan(150);
  }

  @Test
  void prefixesAreWrittenLikeBytes() {
    owner.run("grant read on keys '\\x00ff', 'caf\u00e9', 'a\\\\b\\001' to sales");
    assertThat(
            owner.run(
                "select grantee, prefix, privilege_type from halcyon_key_privileges order by 1, 2, 3"))
        .containsExactly(
            "halcyon_kv,,READ",
            "halcyon_kv,,WRITE",
            "sales,\\000\\377,READ",
            "sales,a\\\\b\001,READ",
            "sales,caf\\303\\251,READ");
    owner.run("revoke all on keys '\\000\\377', 'caf\\303\\251', '\\x615c6201' from sales");
    assertThat(owner.run("select count(*) from halcyon_key_privileges")).containsExactly("2");
  }

  @Test
  void onlySuperusersGiveThemAndOnlyWhatThereIs() {
    assertThatThrownBy(() -> owner.as("alice").run("grant read on keys '' to alice"))
        .hasMessage("permission denied for keys: only superusers grant privileges on them");
    assertThatThrownBy(() -> owner.run("grant select on keys 'a' to alice"))
        .hasMessage("invalid privilege type SELECT for keys");
    assertThatThrownBy(() -> owner.run("grant read on keys 'a\\' to alice"))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo("22P02"));
    assertThatThrownBy(() -> owner.run("grant read on keys '" + "k".repeat(8_193) + "' to alice"))
        .hasMessage("a prefix of 8193 bytes is longer than any key");
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "GRANT \"read\", \"write\" ON KEYS 'a''b', '' TO sales, PUBLIC",
        "REVOKE ALL ON KEYS 'a' FROM sales",
        "GRANT select ON TABLE keys TO sales"
      })
  void statementsArePrintedAsTheyAreRead(String sql) {
    assertThat(Printer.print(Parser.parse(sql).getFirst())).isEqualTo(sql);
  }

  @Test
  void rolesOfEarlierReleasesAreRead() {
    String alice =
        """
        {"kind":"role","id":20000,"name":"alice","attributes":[],"connections":-1,"memberOf":[],
         "privileges":{},"owns":[]}\
        """;
    RoleDescriptor role =
        (RoleDescriptor) DescriptorCodec.parse(alice.getBytes(StandardCharsets.UTF_8));
    assertThat(role.keys()).isEmpty();
    assertThat(DescriptorCodec.parse(DescriptorCodec.format(RoleDescriptor.KEY_VALUE)))
        .isEqualTo(RoleDescriptor.KEY_VALUE);
  }
}
