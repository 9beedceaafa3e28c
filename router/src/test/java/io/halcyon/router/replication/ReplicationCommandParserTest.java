package io.halcyon.router.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.router.replication.ReplicationCommand.CreateSlot;
import io.halcyon.router.replication.ReplicationCommand.SnapshotAction;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.pgoutput.PgOutputOptions;
import io.halcyon.sql.value.Lsn;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ReplicationCommandParserTest {
  @Test
  void sqlIsLeftAlone() {
    assertThat(ReplicationCommandParser.parse("SHOW wal_level")).isNull();
    assertThat(ReplicationCommandParser.parse("start transaction")).isNull();
    assertThat(ReplicationCommandParser.parse("")).isNull();
  }

  @Test
  void bothSyntaxesOfSlotOptionsMeanTheSame() {
    CreateSlot expected = new CreateSlot("s", true, "pgoutput", SnapshotAction.USE, true);
    for (String options : List.of("USE_SNAPSHOT TWO_PHASE", "(SNAPSHOT 'use', TWO_PHASE);")) {
      assertThat(
              ReplicationCommandParser.parse(
                  "CREATE_REPLICATION_SLOT \"s\" TEMPORARY LOGICAL pgoutput " + options))
          .isEqualTo(expected);
    }
    assertThat(ReplicationCommandParser.parse("CREATE_REPLICATION_SLOT S LOGICAL \"pgoutput\" "))
        .isEqualTo(new CreateSlot("s", false, "pgoutput", SnapshotAction.EXPORT, false));
  }

  @Test
  void publicationNamesKeepTheirQuotes() {
    assertThat(
            ReplicationCommandParser.parse(
                """
                START_REPLICATION SLOT "s" LOGICAL 1A/2b (proto_version '4', streaming 'parallel',
                  origin 'any', "publication_names" '"it''s, Mine",Other', binary)
                """))
        .isEqualTo(
            new ReplicationCommand.Start(
                "s",
                Lsn.parse("1A/2B"),
                new PgOutputOptions(List.of("it's, Mine", "other"), true, false)));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          IDENTIFY_SYSTEM now | 42601
          CREATE_REPLICATION_SLOT "s LOGICAL pgoutput | 42601
          CREATE_REPLICATION_SLOT s LOGICAL pgoutput USE_SNAPSHOT EXPORT_SNAPSHOT | 42601
          CREATE_REPLICATION_SLOT s LOGICAL pgoutput (SNAPSHOT 'some') | 22023
          CREATE_REPLICATION_SLOT s PHYSICAL | 0A000
          DROP_REPLICATION_SLOT | 42601
          START_REPLICATION 0/0 | 0A000
          START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1' | 42601
          START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1') | 22023
          START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '5', publication_names 'p') | 0A000
          START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', streaming 'on') | 0A000
          START_REPLICATION SLOT s LOGICAL 0/0 (proto_version '1', colour 'red') | 22023
          """)
  void aBadCommandIsRefused(String command, String state) {
    assertThatThrownBy(() -> ReplicationCommandParser.parse(command))
        .isInstanceOfSatisfying(SqlError.class, e -> assertThat(e.sqlState()).isEqualTo(state));
  }
}
