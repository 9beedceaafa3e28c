package io.halcyon.cli.server;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import io.halcyon.core.config.ConfigDocument;
import io.halcyon.core.testing.Modules;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Help and the descriptions of settings use the field's standard terms.
class VocabularyTest {
  /// Paraphrases that a standard term has replaced: DDL, serialization failure, DNS, and so on.
  private static final Pattern RETIRED =
      Pattern.compile(
          "(?i).{0,40}\\b(anew|mends?|its kin|for good|under way|on (its|their) way|name servers?"
              + "|clock news|changes? of the schema|(statement|transaction) by itself"
              + "|loses? to another|attempts that lose|works? at level|levels? of compatibility"
              + "|another release|a promise|sign of life|what became of|nobody|whoever)\\b.{0,40}");

  @Test
  void helpHasNoRetiredWords() {
    OutputStream none = OutputStream.nullOutputStream();
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), none, none, false)) {
      List<String> pages = help(HalcyonCommand.line(terminal)).toList();

      assertThat(pages).anyMatch(page -> page.contains("halcyon admin upgrade finalize"));
      assertThat(pages.stream().flatMap(VocabularyTest::retiredIn)).isEmpty();
    }
  }

  @Test
  void settingsHaveNoRetiredWords() {
    var comments = new ParameterComments(Modules.root());
    String reference = ConfigDocument.markdown("", ServerConfig.DEFAULT, comments);

    assertThat(reference).contains("node.replica.gc-window");
    assertThat(retiredIn(reference)).isEmpty();
  }

  @Test
  void aRetiredPhraseIsFoundAcrossALineBreak() {
    assertThat(retiredIn("Lists what is under\n    way.")).hasSize(1);
  }

  private static Stream<String> help(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getUsageMessage(CommandLine.Help.Ansi.OFF)),
        command.getSubcommands().values().stream().flatMap(VocabularyTest::help));
  }

  private static Stream<String> retiredIn(String text) {
    return RETIRED.matcher(text.replaceAll("\\s+", " ")).results().map(MatchResult::group);
  }
}
