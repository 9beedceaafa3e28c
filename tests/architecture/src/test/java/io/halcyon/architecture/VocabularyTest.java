package io.halcyon.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import io.halcyon.cli.HalcyonCommand;
import io.halcyon.cli.output.Terminal;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/// Help, settings, comments and class names use the field's standard terms.
class VocabularyTest {
  /// Paraphrases that a standard term has replaced: DDL, serialization failure, DNS, and so on.
  private static final Pattern RETIRED_PHRASE =
      Pattern.compile(
          "(?i)\\b(anew|mend(s|ed|ing)?|its kin|for good|under way|on (its|their) way"
              + "|name servers?|clock news|changes? of the schema|(statement|transaction) by itself"
              + "|loses? to another|attempts that lose|works? at level|levels? of compatibility"
              + "|another release|a promise|signs? of life|what (became|becomes|has become) of"
              + "|nobody|whoever|somebody|anybody|everybody|(?<!-)patience|patient(ly)?"
              + "|for want of|in vain|lest|in peace|values apart)\\b");

  /// Words of metaphors that standard names have replaced, such as `MemoryPool` for `Room`.
  private static final Pattern RETIRED_NAME =
      Pattern.compile(
          "(Apart|Asker|Attendance|Convoy|Desk|Doorkeeper|Duties|Farewell|Fate|Fed|Gathering"
              + "|Holdings|Maker|Newcomer|Onlookers|Oversight|Patience|Patient|Presumptions|Rights"
              + "|Room|Rulings?|Said|Scene|Siblings|Tenancy|Upkeep|Weakening)(?![a-z])");

  /// Testkit programs can use `TlsConfig.Maker`, so it keeps its released name.
  private static final String RELEASED_NAME = "TlsConfig.java: Maker";

  /// Links, parameter names and code in a comment are identifiers, not prose.
  private static final Pattern IDENTIFIER =
      Pattern.compile("`[^`]*`|\\{@(link|code) [^}]*}|@param \\w+");

  private static final Pattern TYPE_DECLARATION =
      Pattern.compile("\\b(?:class|interface|record|enum) ([A-Z]\\w*)");

  @Test
  void helpHasNoRetiredWords() {
    OutputStream none = OutputStream.nullOutputStream();
    try (Terminal terminal = Terminal.of(InputStream.nullInputStream(), none, none, false)) {
      List<String> pages = help(HalcyonCommand.line(terminal)).toList();

      assertThat(pages).anyMatch(page -> page.contains("halcyon admin upgrade finalize"));
      assertThat(pages.stream().flatMap(VocabularyTest::retiredIn)).isEmpty();
    }
  }

  /// `ConfigurationDocumentTest` keeps the page equal to the descriptions in the code.
  @Test
  void settingsHaveNoRetiredWords() {
    String reference = SourceTree.read(SourceTree.ROOT.resolve("docs/reference/configuration.md"));

    assertThat(reference).contains("node.replica.gc-window");
    assertThat(retiredIn(reference)).isEmpty();
  }

  @Test
  void commentsHaveNoRetiredWords() {
    assertThat(inAllSources(VocabularyTest::retiredInComments)).isEmpty();
  }

  @Test
  void classNamesHaveNoRetiredWords() {
    assertThat(inAllSources(VocabularyTest::retiredClassNames)).containsExactly(RELEASED_NAME);
  }

  @Test
  void aRetiredPhraseIsFoundAcrossALineBreak() {
    assertThat(retiredIn("Lists what is under\n    way.")).hasSize(1);
    assertThat(retiredInComments(JavaSource.parse("/// Lists what is under\n  /// way.")))
        .hasSize(1);
    assertThat(retiredInComments(JavaSource.parse("/** Lists what is under\n  * way. */")))
        .hasSize(1);
  }

  @Test
  void codeAndStringsAreNotComments() {
    assertThat(
            retiredInComments(JavaSource.parse("int nobody = f(\"// nobody\", '\"'); // `nobody`")))
        .isEmpty();
  }

  @Test
  void onlyWholeWordsOfDeclaredNamesAreRetired() {
    assertThat(
            retiredClassNames(
                JavaSource.parse(
                    "class PageRoom { record Feed() {} enum Fedora {} } // class Desk")))
        .containsExactly("PageRoom");
  }

  private static List<String> inAllSources(Function<JavaSource, Stream<String>> check) {
    return Stream.concat(SourceTree.sources().stream(), SourceTree.tests().stream())
        .flatMap(file -> inFile(file, check))
        .toList();
  }

  private static Stream<String> inFile(Path file, Function<JavaSource, Stream<String>> check) {
    return check
        .apply(JavaSource.parse(SourceTree.read(file)))
        .map(found -> file.getFileName() + ": " + found);
  }

  private static Stream<String> help(CommandLine command) {
    return Stream.concat(
        Stream.of(command.getUsageMessage(CommandLine.Help.Ansi.OFF)),
        command.getSubcommands().values().stream().flatMap(VocabularyTest::help));
  }

  private static Stream<String> retiredInComments(JavaSource source) {
    return source.comments().stream()
        .flatMap(comment -> retiredIn(IDENTIFIER.matcher(comment).replaceAll("_")));
  }

  private static Stream<String> retiredClassNames(JavaSource source) {
    return TYPE_DECLARATION
        .matcher(source.code())
        .results()
        .map(declaration -> declaration.group(1))
        .filter(RETIRED_NAME.asPredicate());
  }

  private static Stream<String> retiredIn(String text) {
    return RETIRED_PHRASE.matcher(text.replaceAll("\\s+", " ")).results().map(MatchResult::group);
  }
}
