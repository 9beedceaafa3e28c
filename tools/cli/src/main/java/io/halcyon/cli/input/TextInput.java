package io.halcyon.cli.input;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.Reader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/// Decodes a file or a stream strictly and counts its lines, which end in LF, CRLF or CR.
///
/// A byte-order mark is skipped and decides the encoding; otherwise the declared encoding applies,
/// and may change between any two characters. Line ends are passed on unchanged. Invalid bytes
/// raise {@link InvalidInputException} with their line, but only after every character before them
/// has been read. Not thread-safe.
public final class TextInput extends Reader {
  /// The maximum line length: enough for a key and a 1 MiB value in which every byte is escaped.
  public static final int LINE_CHARS_MAX = 8 << 20;

  private static final int BUFFER_BYTES = 32 << 10;

  private final InputStream in;
  private final ByteBuffer bytes = ByteBuffer.allocate(BUFFER_BYTES).flip();
  private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES).flip();
  private CharsetDecoder decoder;

  /// Where in `bytes` the content of `chars` begins.
  private int decodedFrom;

  private boolean started;
  private boolean encodingKnown;
  private boolean ended;
  private long bytesRead;
  private long line = 1;
  private boolean afterCarriageReturn;
  private long strictFromLine;

  /// Characters that {@link #peekLine} has decoded; they are read before those in `chars`.
  private CharBuffer peeked = CharBuffer.allocate(0);

  /// Reads UTF-8, unless a byte-order mark says otherwise.
  public TextInput(InputStream in) {
    this(in, StandardCharsets.UTF_8);
  }

  public TextInput(InputStream in, Charset declared) {
    this.in = in;
    this.decoder = declared.newDecoder();
  }

  /// Wraps text that is already decoded. Declared encodings do not apply to it.
  public static TextInput of(String text) {
    return new TextInput(
        new ByteArrayInputStream(('\uFEFF' + text).getBytes(StandardCharsets.UTF_8)));
  }

  /// Returns the line of the next character, counted from 1.
  public long line() {
    return line;
  }

  /// Returns how many bytes have been taken from the stream.
  public long bytesRead() {
    return bytesRead;
  }

  /// Decodes all unread characters in another encoding, unless a byte-order mark has decided it.
  public void declare(Charset charset) {
    if (encodingKnown || charset.equals(decoder.charset())) {
      return;
    }
    // Decoding the consumed characters again finds the byte that follows them.
    bytes.position(decodedFrom);
    decoder.reset().decode(bytes, CharBuffer.allocate(chars.position()), false);
    decodedFrom = bytes.position();
    chars.clear().flip();
    decoder = charset.newDecoder();
  }

  /// Reads invalid bytes before a line as U+FFFD, for a caller that discards those lines.
  public void tolerateBefore(long firstLine) {
    strictFromLine = firstLine;
  }

  /// Returns the next character without consuming it; -1 at the end.
  public int peek() throws IOException {
    return fill() ? unread().get(unread().position()) : -1;
  }

  /// Returns the next line without its end and without consuming it; null at the end of the input.
  /// An encoding that is declared later applies from the following line.
  public @Nullable String peekLine() throws IOException {
    long start = line;
    boolean startsAfterCarriageReturn = afterCarriageReturn;
    String text = readLineWithEnd(LINE_CHARS_MAX);
    if (text == null) {
      return null;
    }
    peeked = CharBuffer.wrap(text);
    line = start;
    afterCarriageReturn = startsAfterCarriageReturn;
    return withoutLineEnd(text);
  }

  private CharBuffer unread() {
    return peeked.hasRemaining() ? peeked : chars;
  }

  @Override
  public int read() throws IOException {
    return fill() ? counted(unread().get()) : -1;
  }

  @Override
  public int read(char[] into, int offset, int length) throws IOException {
    if (length == 0) {
      return 0;
    }
    if (!fill()) {
      return -1;
    }
    int count = Math.min(length, unread().remaining());
    for (int i = 0; i < count; i++) {
      into[offset + i] = counted(unread().get());
    }
    return count;
  }

  /// Returns the next line without its end; null at the end of the input.
  public @Nullable String readLine() throws IOException {
    String text = readLineWithEnd(LINE_CHARS_MAX);
    return text == null ? null : withoutLineEnd(text);
  }

  /// Returns the next line including its terminator; null at the end of the input.
  public @Nullable String readLineWithEnd(int charsMax) throws IOException {
    long start = line;
    StringBuilder text = new StringBuilder();
    for (int c = read(); c >= 0; c = read()) {
      if (text.length() >= charsMax) {
        throw new InvalidInputException(start, "longer than " + charsMax + " characters");
      }
      text.append((char) c);
      if (c == '\n' || (c == '\r' && !lineFeedFollows())) {
        break;
      }
    }
    return text.isEmpty() ? null : text.toString();
  }

  /// Removes the LF, CRLF or CR from the end of one line.
  public static String withoutLineEnd(String line) {
    int end = line.length() - (line.endsWith("\n") ? 1 : 0);
    return line.substring(0, line.startsWith("\r", end - 1) ? end - 1 : end);
  }

  private boolean lineFeedFollows() throws IOException {
    try {
      return peek() == '\n';
    } catch (InvalidInputException ofNextLine) {
      // The bytes are not consumed, so reading the next line throws again.
      return false;
    }
  }

  private char counted(char c) throws InvalidInputException {
    // Text in UTF-16 or UTF-32 is mostly valid in the other encodings, with zeros between letters.
    if (c == 0 && line == 1 && !encodingKnown && !decoder.charset().name().matches("UTF-[13].*")) {
      throw new InvalidInputException(
          line,
          "has a zero byte, so it is not %s text; convert the input or declare its encoding, such as UTF-16LE"
              .formatted(decoder.charset().name()));
    }
    if (c == '\r' || (c == '\n' && !afterCarriageReturn)) {
      line++;
    }
    afterCarriageReturn = c == '\r';
    return c;
  }

  /// Makes a character available; returns false at the end.
  private boolean fill() throws IOException {
    if (!started) {
      start();
    }
    while (!unread().hasRemaining()) {
      decodedFrom = bytes.position();
      CoderResult result = decoder.decode(bytes, chars.clear(), false);
      chars.flip();
      if (chars.hasRemaining()) {
        break;
      }
      if (result.isError()) {
        invalid(result.length());
      } else if (!readBytes()) {
        if (!bytes.hasRemaining()) {
          return false;
        }
        invalid(bytes.remaining());
      }
    }
    return true;
  }

  private void start() throws IOException {
    // Do not block for more input after a short first line, because the writer may be waiting for a
    // response.
    boolean more = true;
    while (more && bytes.remaining() < Signature.BYTES && !endsWithLineFeed()) {
      more = readBytes();
    }
    Optional<Signature> signature = Signature.of(bytes);
    started = true;
    if (signature.isPresent()) {
      encodingKnown = true;
      decoder = signature.get().charset().newDecoder();
      bytes.position(signature.get().markBytes());
    }
  }

  private boolean endsWithLineFeed() {
    return bytes.hasRemaining() && bytes.get(bytes.limit() - 1) == '\n';
  }

  private boolean readBytes() throws IOException {
    if (ended) {
      return false;
    }
    bytes.compact();
    decodedFrom = 0;
    int count = in.read(bytes.array(), bytes.position(), bytes.remaining());
    ended = count < 0;
    bytesRead += Math.max(0, count);
    bytes.position(bytes.position() + Math.max(0, count)).flip();
    return !ended;
  }

  private void invalid(int length) throws InvalidInputException {
    int from = bytes.position();
    if (line >= strictFromLine) {
      String hex =
          HexFormat.ofDelimiter(" ").withPrefix("0x").formatHex(bytes.array(), from, from + length);
      throw new InvalidInputException(
          line,
          "not %s (%s); convert the input%s"
              .formatted(
                  decoder.charset().name(),
                  hex,
                  encodingKnown ? "" : " or declare its encoding, such as WIN1252"));
    }
    bytes.position(from + length);
    chars.clear().put('\uFFFD').flip();
  }

  @Override
  public void close() throws IOException {
    in.close();
  }
}
