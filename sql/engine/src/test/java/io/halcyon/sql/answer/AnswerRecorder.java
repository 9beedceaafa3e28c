package io.halcyon.sql.answer;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Records the answers of a PostgreSQL 15 server and rewrites the corpus. Run it manually with the
/// corpus directory, the port of a server that trusts user postgres on loopback, and the families
/// (all by default):
///
/// `java … io.halcyon.sql.answer.AnswerRecorder sql/engine/src/test/resources/answers 5432 text
/// array`
///
/// The port may be followed by `/` and a database. That database must have encoding UTF8, collation
/// C and character class C.UTF-8. Add new statements as `>` lines without an answer.
final class AnswerRecorder {
  private AnswerRecorder() {}

  public static void main(String[] arguments) throws IOException {
    Path directory = Path.of(arguments[0]);
    List<String> families =
        arguments.length > 2
            ? List.of(arguments).subList(2, arguments.length)
            : AnswerCorpus.FAMILIES;
    List<String> server = List.of(arguments[1].split("/", 2));
    String database = server.size() > 1 ? server.getLast() : "postgres";
    try (PostgresSession session =
        new PostgresSession(Integer.parseInt(server.getFirst()), database)) {
      for (String family : families) {
        record(directory.resolve(family + ".txt"), session);
      }
    }
  }

  private static void record(Path file, PostgresSession session) throws IOException {
    List<String> lines = new ArrayList<>();
    session.setZone("UTC");
    for (String line : Files.readAllLines(file)) {
      if (line.startsWith("# zone ")) {
        session.setZone(line.substring(7));
      }
      if (line.startsWith("> ")) {
        lines.add(line);
        lines.addAll(session.ask(Answer.unescaped(line.substring(2))).lines());
      } else if (line.isEmpty() || line.startsWith("#")) {
        lines.add(line);
      }
    }
    Files.write(file, lines);
  }
}
