package io.halcyon.sql.search;

import io.halcyon.sql.value.LetterCase;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits a text into words, numbers, addresses and separators, like the parser in section 12.5 of
/// PostgreSQL's manual. **Indexes store its output, so it must not change.** Used for one text.
final class Tokenizer {
  record Token(TokenType type, String text) {}

  /// The maximum lookahead for an address or path, in characters. It bounds the running time.
  private static final int REACH = 256;

  private static final int TAG_REACH = 4_096;

  private static final String LABELS = "[A-Za-z0-9]++(?:[-_.][A-Za-z0-9]++)*";
  private static final String HOST = LABELS + "\\.[A-Za-z]{2,}+(?![0-9])(?::[0-9]+)?";
  private static final String FILE = "[A-Za-z0-9_][A-Za-z0-9_-]*+";
  private static final String BELOW = "/(?:\\.{1,2}/)*+(?:[.~]?" + FILE + "|\\.\\.(?=[\\s/]|$))";
  private static final String PATH = "(?:\\." + FILE + "|" + BELOW + ")*+";
  private static final String EXPONENT = "[eE][-+]?[0-9]++";

  private static final Pattern EMAIL = Pattern.compile(LABELS + "@" + HOST);
  private static final Pattern HOST_NAME = Pattern.compile(HOST);
  private static final Pattern URL_PATH = Pattern.compile("/[!-~&&[^\"<>\\\\^`{|}]]++");
  private static final Pattern PROTOCOL = Pattern.compile("[A-Za-z]++://");
  private static final Pattern RELATIVE_PATH =
      Pattern.compile("(?:[0-9]++" + BELOW + "|(?![0-9]++\\.)[A-Za-z0-9]++(?=[./]))" + PATH);
  private static final Pattern ROOTED_PATH =
      Pattern.compile("(?:(?:~|\\.{1,2})?" + BELOW + "|~" + FILE + "|\\.\\.(?=[\\s/]|$))" + PATH);
  private static final Pattern SCIENTIFIC = Pattern.compile("[0-9]++" + EXPONENT);
  private static final Pattern UNSIGNED =
      Pattern.compile("[0-9]++(?:(?:\\.[0-9]++){2,}+|\\.[0-9]++(?:" + EXPONENT + ")?+)");
  private static final Pattern SIGNED =
      Pattern.compile("[-+][0-9]++(?!\\.[0-9]++\\.[0-9])(?:\\.[0-9]++)?+(?:" + EXPONENT + ")?+");
  private static final Pattern ENTITY =
      Pattern.compile("&(?:[A-Za-z_:][\\w:.-]*+|#[0-9]++|#[xX]\\p{XDigit}++);");
  private static final Pattern TAG =
      Pattern.compile(
          "<(?:!--(?s:.*?)--|(?:/?[A-Za-z_:][\\p{L}\\w:.-]*+(?=[\\s>]|/>)|![Dd]|\\?x)"
              + "(?:[\\w\\s=#/:.&?%~-]++|\"[^\"]*+\"|'[^']*+')*+)>");
  private static final Pattern UNSEEN = Pattern.compile("(?is)<(/?)(?:script|style)[\\s>].*");

  private final String text;
  private final Consumer<Token> taker;
  private int at;
  // Whether the position is inside a `script` or `style` element.
  private boolean unseen;

  private Tokenizer(String text, Consumer<Token> taker) {
    this.text = text;
    this.taker = taker;
  }

  /// Passes all tokens of a text to `taker`. The non-compound tokens concatenate to the text.
  static void forEach(String text, Consumer<Token> taker) {
    Tokenizer tokens = new Tokenizer(text, taker);
    while (tokens.at < text.length()) {
      tokens.next();
    }
  }

  private void next() {
    int first = text.codePointAt(at);
    if (first == '<' && tag()) {
      return;
    }
    if (!unseen && Character.isLetterOrDigit(first)) {
      word();
    } else if (unseen || standsAlone(at) || !marked(first)) {
      blank();
    }
  }

  /// Returns whether a space or the end follows a punctuation mark, which is then part of no token.
  private boolean standsAlone(int mark) {
    return mark + 1 == text.length() || text.charAt(mark + 1) == ' ';
  }

  private boolean tag() {
    int from = at;
    if (!take(TokenType.TAG, end(TAG, at, TAG_REACH))) {
      return false;
    }
    Matcher hiding = UNSEEN.matcher(text).region(from, at);
    unseen = hiding.matches() ? hiding.group(1).isEmpty() : unseen;
    return true;
  }

  private boolean marked(int first) {
    return switch (first) {
      case '-', '+' -> number(SIGNED);
      case '&' -> take(TokenType.ENTITY, ENTITY);
      case '/', '.', '~' -> take(TokenType.FILE, ROOTED_PATH);
      default -> false;
    };
  }

  private void blank() {
    int end = text.offsetByCodePoints(at, 1);
    while (end < text.length() && !endsBlank(text.codePointAt(end))) {
      end = text.offsetByCodePoints(end, 1);
    }
    var _ = take(TokenType.BLANK, end);
  }

  private boolean endsBlank(int next) {
    return next == '<'
        || (!unseen && (Character.isLetterOrDigit(next) || "-+&/".indexOf(next) >= 0));
  }

  private void word() {
    int end = wordEnd(at);
    TokenType type = typeOf(at, end);
    boolean goesOn =
        end < text.length() && ".-_@:/+".indexOf(text.charAt(end)) >= 0 && !standsAlone(end);
    if (type == TokenType.NUMWORD
        && Character.isDigit(text.charAt(at))
        && take(TokenType.SFLOAT, SCIENTIFIC)) {
      return;
    }
    if (!goesOn || !(address(end) || (type != TokenType.UINT && compound(end)))) {
      var _ = take(type, end);
    }
  }

  /// Emits a token that extends beyond its first word, such as an address, if there is one.
  private boolean address(int wordEnd) {
    if (take(TokenType.EMAIL, EMAIL)
        || host()
        || take(TokenType.PROTOCOL, PROTOCOL)
        || number(UNSIGNED)) {
      return true;
    }
    int end = end(RELATIVE_PATH, at, REACH);
    return end > wordEnd && take(TokenType.FILE, end);
  }

  private boolean host() {
    int end = end(HOST_NAME, at, REACH);
    int pathEnd = end < 0 ? -1 : end(URL_PATH, end, text.length());
    if (pathEnd < 0) {
      return take(TokenType.HOST, end);
    }
    taker.accept(new Token(TokenType.URL, text.substring(at, pathEnd)));
    return take(TokenType.HOST, end) && take(TokenType.URL_PATH, pathEnd);
  }

  private boolean number(Pattern pattern) {
    int end = end(pattern, at, REACH);
    if (end < 0) {
      return false;
    }
    String number = text.substring(at, end);
    int point = number.indexOf('.');
    if (number.indexOf('e') >= 0 || number.indexOf('E') >= 0) {
      return take(TokenType.SFLOAT, end);
    }
    return take(
        point < 0
            ? TokenType.INT
            : point == number.lastIndexOf('.') ? TokenType.FLOAT : TokenType.VERSION,
        end);
  }

  private boolean compound(int firstEnd) {
    int end = firstEnd;
    boolean digits = !typeOf(at, end).isWord();
    while (isBeforePart(end) && typeOf(end + 1, wordEnd(end + 1)) != TokenType.UINT) {
      digits |= !typeOf(end + 1, wordEnd(end + 1)).isWord();
      end = wordEnd(end + 1);
    }
    if (end == firstEnd) {
      return false;
    }
    String whole = text.substring(at, end);
    TokenType letters = LetterCase.isAscii(whole) ? TokenType.ASCIIHWORD : TokenType.HWORD;
    taker.accept(new Token(digits ? TokenType.NUMHWORD : letters, whole));
    while (at < end) {
      TokenType part =
          switch (typeOf(at, wordEnd(at))) {
            case ASCIIWORD -> TokenType.HWORD_ASCIIPART;
            case WORD -> TokenType.HWORD_PART;
            default -> TokenType.HWORD_NUMPART;
          };
      var _ = take(part, wordEnd(at));
      // A hyphen after a part is a separator, not a sign.
      var _ = isBeforePart(at) && take(TokenType.BLANK, at + 1);
    }
    return true;
  }

  private boolean isBeforePart(int hyphen) {
    return hyphen + 1 < text.length()
        && text.charAt(hyphen) == '-'
        && Character.isLetterOrDigit(text.codePointAt(hyphen + 1));
  }

  private int wordEnd(int from) {
    int end = from;
    while (end < text.length() && isOfWord(text.codePointAt(end))) {
      end += Character.charCount(text.codePointAt(end));
    }
    return end;
  }

  private static boolean isOfWord(int character) {
    int type = Character.getType(character);
    return Character.isLetterOrDigit(character)
        || type == Character.NON_SPACING_MARK
        || type == Character.COMBINING_SPACING_MARK;
  }

  private TokenType typeOf(int from, int end) {
    int digits = 0;
    boolean ascii = true;
    for (int i = from; i < end; i++) {
      digits += text.charAt(i) >= '0' && text.charAt(i) <= '9' ? 1 : 0;
      ascii &= text.charAt(i) < 0x80;
    }
    if (digits == 0) {
      return ascii ? TokenType.ASCIIWORD : TokenType.WORD;
    }
    return digits == end - from ? TokenType.UINT : TokenType.NUMWORD;
  }

  /// Returns the end of a match that starts at `from`; -1 if there is none.
  private int end(Pattern pattern, int from, int reach) {
    Matcher found =
        pattern.matcher(text).region(from, from + Math.min(reach, text.length() - from));
    return found.lookingAt() ? found.end() : -1;
  }

  private boolean take(TokenType type, Pattern pattern) {
    return take(type, end(pattern, at, REACH));
  }

  /// Emits a token up to `end`, unless that is -1.
  private boolean take(TokenType type, int end) {
    if (end >= 0) {
      taker.accept(new Token(type, text.substring(at, end)));
      at = end;
    }
    return end >= 0;
  }
}
