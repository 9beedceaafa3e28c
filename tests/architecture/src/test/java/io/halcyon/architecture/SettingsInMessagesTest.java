package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.server.ServerConfig;
import io.halcyon.core.config.ConfigLoader;
import io.halcyon.core.config.Setting;
import io.halcyon.core.testing.Modules;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/// Every setting that a message, a hint or a help text names is one that the configuration takes.
class SettingsInMessagesTest {
  /// Comments and character literals are matched too, so that their quotes begin no string.
  private static final Pattern TOKEN =
      Pattern.compile(
          "//[^\\n]*+|'(?:\\\\.|[^'\\\\])'|\"\"\".*?\"\"\"|\"(?:[^\"\\\\\\n]++|\\\\.)*+\"",
          Pattern.DOTALL);

  private static final Pattern DOTTED_NAME =
      Pattern.compile(
          "(?<=[\\s\"`(]|--)[a-z][a-z-]*+(?:\\.[a-z][a-z0-9-]*+)++(?![\\w(/])"
              + "(?<!\\.(?:crt|key|log|pid|csv|yaml|json|jsonl|properties|xml))");

  /// A setting has a hyphen, or begins with the name of a process or a module.
  private static final Pattern LIKE_A_SETTING =
      Pattern.compile("(node|router|sql|rpc|raft|txn|client)\\..*|(?!halcyon\\.).*\\..*-.*");

  /// A name by itself, which a range check puts into its message.
  private static final Pattern BARE_SETTING = Pattern.compile("\"(--)?(node|router|sql)\\..*-.*");

  private final List<String> keys =
      ConfigLoader.of("", ServerConfig.DEFAULT).load().settings().stream()
          .map(Setting::key)
          .toList();

  @Test
  void everySettingThatIsNamedExists() throws IOException {
    List<String> named = new ArrayList<>();
    List<String> unknown = new ArrayList<>();
    for (Path source : Modules.mainSources(Modules.root())) {
      for (String name : settingsIn(Files.readString(source))) {
        named.add(name);
        if (!exists(name)) {
          unknown.add(source.getFileName() + ": " + name);
        }
      }
    }
    assertThat(named).contains("router.retry.backoff-min");
    assertThat(unknown).isEmpty();
  }

  /// A record that both processes use leaves out the beginning of its keys.
  private boolean exists(String name) {
    return keys.stream().anyMatch(key -> ("." + key + ".").contains("." + name + "."));
  }

  private static List<String> settingsIn(String source) {
    return TOKEN
        .matcher(source)
        .results()
        .map(MatchResult::group)
        .filter(token -> token.startsWith("\""))
        .filter(literal -> literal.contains(" ") || BARE_SETTING.matcher(literal).matches())
        .flatMap(literal -> DOTTED_NAME.matcher(literal).results())
        .map(MatchResult::group)
        .filter(LIKE_A_SETTING.asMatchPredicate())
        .toList();
  }
}
