package io.halcyon.cli.audit;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import io.halcyon.cli.Run;
import io.halcyon.cli.output.CheckedAppender;
import io.halcyon.cli.output.JsonLogEncoder;
import io.halcyon.cli.output.TextLogEncoder;
import io.halcyon.core.hlc.SystemClock;
import io.halcyon.router.audit.Actor;
import io.halcyon.router.audit.AuditTrail;
import io.halcyon.router.audit.LoginMethod;
import io.halcyon.router.audit.Protocol;
import io.halcyon.sql.audit.AuditClass;
import io.halcyon.sql.audit.AuditEvent;
import io.halcyon.sql.audit.AuditOutcome;
import io.halcyon.sql.error.SqlError;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/// The trail from the router's record through the encoders to `halcyon audit`.
class AuditCommandTest {
  private static final AuditEvent GRANT = AuditEvent.of(AuditClass.ROLE, "GRANT", "public.pay");
  private static final String FORGED =
      "2027-01-01T00:00:00.000Z INFO  audit - login user=\"root\" router=\"f\" seq=\"1\"";

  @TempDir Path directory;

  private static Actor actor(String user) {
    return new Actor(user, true, "10.0.0.1", Protocol.POSTGRES, "7", user);
  }

  private Path log(boolean json, Consumer<AuditTrail> actions) {
    Path file = directory.resolve("r1.log");
    Logger logger = (Logger) LoggerFactory.getLogger(AuditTrail.LOGGER);
    CheckedAppender appender = new CheckedAppender();
    appender.setContext(logger.getLoggerContext());
    appender.setEncoder(json ? new JsonLogEncoder() : new TextLogEncoder());
    appender.setFile(file.toString());
    appender.start();
    Level level = logger.getLevel();
    logger.setLevel(Level.INFO);
    logger.addAppender(appender);
    try (AuditTrail trail = AuditTrail.start(1, "host", SystemClock.INSTANCE)) {
      actions.accept(trail);
    } finally {
      logger.detachAppender(appender);
      logger.setLevel(level);
      appender.stop();
    }
    return file;
  }

  private Run audit(String... options) {
    List<String> words = new ArrayList<>(List.of("audit", directory.toString()));
    words.addAll(List.of(options));
    return Run.halcyon(words);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noTextForgesALineOrAField(boolean json) throws IOException {
    List<String> texts = new ArrayList<>();
    for (int separator : new int[] {'\n', '\r', 0x0B, 0x0C, 0x1C, 0x85, 0x2028, 0x2029, 0}) {
      texts.add("x" + Character.toString(separator) + FORGED);
    }
    texts.addAll(
        List.of("x\" user=\"root", "x\\\" user=\"root", "x\\", "x\",\"user\":\"root", "{}"));
    Path file =
        log(
            json,
            trail -> {
              for (String text : texts) {
                AuditEvent event = GRANT.on(text).as(text).with("change", text);
                trail.attempt(actor(text), event).end(AuditOutcome.SUCCEEDED);
                trail.loginRefused(actor(text), LoginMethod.PASSWORD, new SqlError("28P01", text));
              }
            });

    List<String> lines = List.of(Files.readString(file).split("\\R|[\\x00-\\x1F]"));
    assertThat(lines).hasSize(2 + 3 * texts.size());
    assertThat(
            lines.stream().map(line -> Objects.requireNonNull(AuditLine.parse(line)).get("user")))
        .doesNotContain("root")
        .contains("x\" user=\"root", "x\\\" user=\"root", "x\\", "{}");
    Run run = audit("--where", "user=root");
    assertThat(run.out()).isEmpty();
    assertThat(run.err()).isEqualTo("router 0000000000000001: records 1 to 44; no gap; stopped");
    assertThat(run.code()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aFilterKeepsTheContinuationsOfARecord(boolean json) {
    log(
        json,
        trail -> {
          trail.record(actor("ann"), GRANT.on("a, ".repeat(500) + "salaries"));
          trail.record(actor("bob"), GRANT.on("b, ".repeat(500) + "prices"));
        });

    assertThat(audit("--where", "user=ann", "--where", "class=ROLE").out())
        .hasLineCount(2)
        .contains("salaries");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void missingAndPartlyWrittenRecordsAreGapsAndRepeatedOnesAreNot(boolean json) throws IOException {
    Path file =
        log(
            json,
            trail -> {
              for (int i = 0; i < 4; i++) {
                trail.attempt(actor("ann"), GRANT).end(AuditOutcome.SUCCEEDED);
              }
            });
    List<String> all = Files.readAllLines(file);
    Files.write(file, List.of(all.get(7), all.get(4).substring(0, 150), "other text", all.get(5)));
    Files.write(directory.resolve("r1.older.log"), List.of(all.get(1), all.get(2), all.get(5)));

    Run run = audit();

    assertThat(run.out()).hasLineCount(4);
    assertThat(run.err())
        .endsWith(
            "records 2 to 8; missing 1, 4 to 5, 7;"
                + " attempts without an outcome: 2; running or killed");
    assertThat(run.code()).isOne();
  }

  @Test
  void missingFirstRecordsAreAGap() throws IOException {
    Path file = log(false, trail -> trail.record(actor("ann"), GRANT));
    Files.write(file, Files.readAllLines(file).stream().skip(1).toList());

    Run run = audit();

    assertThat(run.err()).contains("missing 1;");
    assertThat(run.code()).isOne();
  }

  @Test
  void logsWithoutRecordsAreAnError() {
    assertThat(audit()).isEqualTo(new Run(1, "", "error: these logs have no audit records"));
    assertThat(Run.halcyon(List.of("audit", directory.resolve("absent").toString())).err())
        .contains("absent");
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void twoRecordsWithOneNumberAreBothShownAndAnError(boolean json) throws IOException {
    Path file = log(json, trail -> trail.record(actor("ann"), GRANT));
    Files.writeString(directory.resolve("a.log"), Files.readString(file).replace("ann", "bob"));

    Run run = audit("--where", "class=ROLE");

    assertThat(run.out()).hasLineCount(2).contains("ann", "bob");
    assertThat(run.err()).contains("records 1 to 3; no gap; different records numbered 2;");
    assertThat(run.code()).isOne();
  }

  @Test
  void aRecordIsTheSameInTextAndInJson() throws IOException {
    Consumer<AuditTrail> actions = trail -> trail.record(actor("a\n\"\\n\u2028"), GRANT);
    Files.move(log(true, actions), directory.resolve("json.log"));
    log(false, actions);

    Run run = audit();

    assertThat(run.out()).hasLineCount(3);
    assertThat(run.code()).as("%s", run).isZero();
  }
}
