package io.halcyon.sql.answer;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/// Gives each cell of the visibility matrix its schema with empty tables, in a session without
/// state. DDL costs far more than a cell, so a schema that the next cell also needs is kept.
public final class VisibilityDatabase {
  /// What a session must give to each `COPY FROM STDIN`.
  static final String COPY_DATA = "11\n12\n13\n";

  private final Supplier<Function<String, Answer>> empty;
  private @Nullable Function<String, Answer> session;
  private List<String> kept = List.of();

  /// @param empty gives a session in an empty database
  VisibilityDatabase(Supplier<Function<String, Answer>> empty) {
    this.empty = empty;
  }

  /// Uses the database of a connection, and drops its schema `public`.
  ///
  /// @param settings statements that set up the session
  public static VisibilityDatabase of(PostgresSession connection, String settings) {
    connection.setCopyData(COPY_DATA);
    Function<String, Answer> session =
        sql -> {
          try {
            return connection.ask(sql);
          } catch (IOException gone) {
            throw new UncheckedIOException(gone);
          }
        };
    String recreate =
        """
        drop schema public cascade; drop role if exists matrix_user;
        create schema public; grant usage on schema public to public\
        """;
    return new VisibilityDatabase(() -> {
      assertThat(setUp(session, List.of("rollback", "discard all", settings, recreate))).isEmpty();
      return session;
    });
  }

  /// Gives a session with the schema to `test`. Returns its answer, or the error of the schema.
  String run(
      VisibilityCell cell, List<String> schema, Function<Function<String, Answer>, String> test) {
    if (session == null || !schema.equals(kept) || !cleared(session, cell.tables())) {
      session = empty.get();
      kept = List.of();
      Optional<String> failure = setUp(session, schema);
      if (failure.isPresent()) {
        return failure.get();
      }
    }
    kept = cell.changesSchema() ? List.of() : schema;
    return test.apply(session);
  }

  private static boolean cleared(Function<String, Answer> session, List<String> tables) {
    StringBuilder sql =
        new StringBuilder(
            "rollback; reset role; close all; set local session_replication_role = replica");
    tables.forEach(table -> sql.append("; delete from ").append(table));
    return session.apply(sql.toString()).error() == null;
  }

  /// Runs statements until one fails. Returns its error as an answer.
  static Optional<String> setUp(Function<String, Answer> session, List<String> statements) {
    for (String sql : statements) {
      Answer.Failure error = session.apply(sql).error();
      if (error != null) {
        return Optional.of(
            "set-up !%s -- %s, in: %s".formatted(error.sqlState(), error.message(), sql));
      }
    }
    return Optional.empty();
  }
}
