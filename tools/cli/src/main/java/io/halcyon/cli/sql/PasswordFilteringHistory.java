package io.halcyon.cli.sql;

import java.time.Instant;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;

/// The shell's history file, which omits lines that may contain a password. The word `password`
/// alone excludes a line, because a mistyped statement or one in a `DO` block would leak it too.
public final class PasswordFilteringHistory extends DefaultHistory {
  private static final Pattern SECRET =
      Pattern.compile("(?i)\\b(ssl)?password\\b|postgres(ql)?://[^/@]*:[^/]*@");

  @Override
  public void add(Instant time, String line) {
    if (!SECRET.matcher(line).find()) {
      super.add(time, line);
    }
  }
}
