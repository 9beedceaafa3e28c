package io.halcyon.clients.spring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.testkit.EmbeddedCluster;
import io.halcyon.testkit.Halcyon;
import io.halcyon.testkit.Jdbc;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.core.retry.RetryException;
import org.springframework.core.retry.RetryPolicy;
import org.springframework.core.retry.RetryTemplate;
import org.springframework.dao.DataAccessResourceFailureException;
import org.springframework.dao.TransientDataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.support.JdbcTransactionManager;
import org.springframework.jdbc.support.SQLExceptionTranslator;
import org.springframework.transaction.support.TransactionTemplate;

/// Spring takes all of SQLSTATE class 40 for a lock failure, which applications retry. `@Retryable`
/// runs the same `RetryTemplate`.
@Tag("slow")
@Timeout(120)
class SpringRetryIT {
  private static EmbeddedCluster cluster;

  private final DriverManagerDataSource source = new DriverManagerDataSource();
  private final JdbcTemplate jdbc = new JdbcTemplate(source);
  private final JdbcTransactionManager manager = new JdbcTransactionManager(source);
  private final TransactionTemplate transactions = new TransactionTemplate(manager);
  private final List<SQLException> errorsOfManager = new ArrayList<>();
  private final RetryTemplate retries =
      new RetryTemplate(
          RetryPolicy.builder()
              .includes(TransientDataAccessException.class)
              .delay(Duration.ZERO)
              .build());
  private final AtomicInteger attempts = new AtomicInteger();

  @BeforeAll
  static void start() throws IOException {
    cluster = Halcyon.cluster(1).shards(1).start();
    cluster.client().sql().update("CREATE TABLE payouts (payee text)");
  }

  @BeforeEach
  void connect() {
    source.setUrl(Jdbc.url(cluster));
    SQLExceptionTranslator usual = manager.getExceptionTranslator();
    manager.setExceptionTranslator((task, sql, error) -> {
      errorsOfManager.add(error);
      return usual.translate(task, sql, error);
    });
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /// Pays in a transaction with retries, and runs a fault before the first attempt's commit.
  private void pay(String payee, Runnable fault) throws RetryException {
    var _ =
        retries.execute(() -> {
          try {
            return transactions.execute(_ -> {
              int paid = jdbc.update("INSERT INTO payouts VALUES (?)", payee);
              if (attempts.incrementAndGet() == 1) {
                fault.run();
              }
              return paid;
            });
          } finally {
            cluster.network().heal();
            cluster.awaitReady(Duration.ofMinutes(1));
          }
        });
  }

  private int payoutsTo(String payee) {
    return jdbc.queryForList("SELECT payee FROM payouts WHERE payee = ?", payee).size();
  }

  @Test
  void aCommitWhoseOutcomeIsUnknownIsNotRetried() {
    Runnable loseTheNode =
        () -> {
          jdbc.execute("SET statement_timeout = '1s'");
          cluster.network().isolateFromRouter(cluster.node(1));
        };

    assertThatThrownBy(() -> pay("ann", loseTheNode))
        .cause()
        .isInstanceOf(DataAccessResourceFailureException.class);
    // Spring then tries to roll back, and finds the connection closed.
    assertThat(errorsOfManager.stream().map(SQLException::getSQLState))
        .containsExactly("08007", "08003");
    assertThat(errorsOfManager.getFirst().getMessage()).startsWith("FATAL");
    assertThat(attempts).hasValue(1);
    assertThat(payoutsTo("ann")).isLessThanOrEqualTo(1);
  }

  @Test
  void aSerializationFailureIsRetried() throws RetryException {
    pay("bob", () -> jdbc.execute("DO $$ BEGIN RAISE serialization_failure; END $$"));

    assertThat(attempts).hasValue(2);
    assertThat(payoutsTo("bob")).isOne();
  }
}
