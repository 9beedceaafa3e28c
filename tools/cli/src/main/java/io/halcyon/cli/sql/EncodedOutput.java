package io.halcyon.cli.sql;

import io.halcyon.cli.input.InvalidInputException;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetEncoder;
import java.nio.charset.StandardCharsets;

/// Transcodes lines of UTF-8 to another encoding. An unmappable character is an error. Not
/// thread-safe.
final class EncodedOutput extends OutputStream {
  private final Writer out;
  private final CharsetEncoder encoder;
  private final ByteArrayOutputStream line = new ByteArrayOutputStream();
  private long number;

  EncodedOutput(OutputStream out, Charset charset) {
    this.out = new OutputStreamWriter(out, charset);
    this.encoder = charset.newEncoder();
  }

  @Override
  public void write(int b) throws IOException {
    line.write(b);
    if (b != '\n') {
      return;
    }
    number++;
    String text = line.toString(StandardCharsets.UTF_8);
    line.reset();
    if (!encoder.canEncode(text)) {
      throw new InvalidInputException(
          number, "the row has a character that " + encoder.charset().name() + " lacks");
    }
    out.write(text);
  }

  @Override
  public void flush() throws IOException {
    out.flush();
  }
}
