package io.halcyon.cli.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.halcyon.cli.txn.TxnInterpreter;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class WordsTest {
  @ParameterizedTest
  @CsvSource(
      delimiterString = "=>",
      quoteCharacter = '`',
      textBlock =
          """
          put p C:\\temp\\new.txt       => put|p|C:\\temp\\new.txt
          put p C:\\temp\\              => put|p|C:\\temp\\
          put p C:\\\\temp              => put|p|C:\\temp
          put p '\\\\host\\share'       => put|p|\\\\host\\share
          put a\\ b "say \\"hi\\""      => put|a b|say "hi"
          put a ""                      => put|a|
          put a {"k":"b \\"c"}          => put|a|{"k":"b \\"c"}
          put a O'Neil # a name         => put|a|O'Neil
          put a 1   # it's the first    => put|a|1
          put a 1 #first                => put|a|1
          commit #                      => commit
          put color #ff0000             => put|color|#ff0000
          put a "# text"                => put|a|# text
          lock a #b                     => lock|a|#b
          get a b # both                => get|a|b
          """)
  void wordsKeepTheirText(String line, String words) {
    assertThat(String.join("|", TxnInterpreter.words(line))).isEqualTo(words);
  }

  @Test
  void whatIsUncertainIsRefused() {
    assertThatThrownBy(() -> TxnInterpreter.words("put a \"never closed"))
        .hasMessage("the quote \" in column 7 is not closed");
    assertThatThrownBy(() -> TxnInterpreter.words("put a \\\\host\\share"))
        .hasMessageContaining("single quotes");
  }
}
