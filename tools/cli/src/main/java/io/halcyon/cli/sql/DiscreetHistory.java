package io.halcyon.cli.sql;

import java.time.Instant;
import java.util.regex.Pattern;
import org.jline.reader.impl.history.DefaultHistory;

/// The shell's history, which is written to a file, without what may hold a password. The word is
/// enough: a statement that is mistyped, or within a `DO` block, gives one away as well.
public final class DiscreetHistory extends DefaultHistory {
  private static final Pattern SECRET = Pattern.compile("(?i)\\bpassword\\b");

  @Override
  public void add(Instant time, String line) {
    if (!SECRET.matcher(line).find()) {
      super.add(time, line);
    }
  }
}
