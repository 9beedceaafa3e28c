package io.halcyon.sql.text.scalar;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.error.ValueLimit;
import java.io.IOException;
import java.io.StringReader;
import java.util.List;
import java.util.Locale;
import javax.xml.XMLConstants;
import javax.xml.parsers.ParserConfigurationException;
import javax.xml.parsers.SAXParserFactory;
import org.jspecify.annotations.Nullable;
import org.xml.sax.InputSource;
import org.xml.sax.SAXException;
import org.xml.sax.SAXParseException;
import org.xml.sax.XMLReader;
import org.xml.sax.helpers.DefaultHandler;

/// Text of `xml`, which the JDK's parser checks for being well formed. The parser reads no external
/// entity or DTD, and its nesting and expansion of entities are bounded.
public final class XmlText {
  /// The setting that chooses between documents and content.
  public static final String SETTING = "xmloption";

  private static final int DEPTH_MAX = 256;
  private static final int ATTRIBUTES_MAX = 10_000;
  private static final int NAME_CHARS_MAX = 50_000;
  private static final int EXPANSIONS_MAX = 2_500;
  private static final int EXPANDED_CHARS_MAX = 1_000_000;

  private XmlText() {}

  /// Returns whether a value of {@link #SETTING} asks for documents.
  public static boolean wantsDocument(@Nullable String option) {
    return "document".equalsIgnoreCase(option);
  }

  /// Returns the text if it is well formed.
  ///
  /// @param document whether it must have a single root element; content may be any sequence of
  ///   nodes
  /// @throws SqlError 2200M or 2200N if it is not
  public static String validated(String text, boolean document) {
    String flaw = flaw(text, document);
    if (flaw != null) {
      throw new SqlError(
              document ? SqlState.INVALID_XML_DOCUMENT : SqlState.INVALID_XML_CONTENT,
              document ? "invalid XML document" : "invalid XML content")
          .withDetail(flaw);
    }
    return text;
  }

  public static boolean isWellFormed(String text, boolean document) {
    return flaw(text, document) == null;
  }

  private static @Nullable String flaw(String text, boolean document) {
    String body = text.substring(XmlDeclaration.of(text).length());
    boolean whole = document || hasDocumentType(body);
    // The leading comment keeps the parser from accepting a second declaration.
    String parsed = whole ? "<!---->" + body : "<content>" + body + "</content>";
    try {
      reader(text.length(), whole).parse(new InputSource(new StringReader(parsed)));
      return null;
    } catch (SAXParseException e) {
      return "line %d: %s".formatted(e.getLineNumber(), e.getMessage());
    } catch (SAXException | IOException e) {
      return String.valueOf(e.getMessage());
    }
  }

  /// Returns whether only comments, processing instructions and spaces precede a `DOCTYPE`.
  private static boolean hasDocumentType(String body) {
    int at = 0;
    while (at < body.length()) {
      String end = body.startsWith("<!--", at) ? "-->" : body.startsWith("<?", at) ? "?>" : null;
      if (end == null && !Character.isWhitespace(body.charAt(at))) {
        break;
      }
      int last = end == null ? at : body.indexOf(end, at + 2);
      if (last < 0) {
        return false;
      }
      at = last + (end == null ? 1 : end.length());
    }
    return body.startsWith("<!DOCTYPE", at);
  }

  /// @param chars the length of the text, whose predefined entities count as expansions too
  private static XMLReader reader(int chars, boolean document) {
    try {
      SAXParserFactory factory = SAXParserFactory.newDefaultInstance();
      factory.setFeature(XMLConstants.FEATURE_SECURE_PROCESSING, true);
      factory.setFeature("http://xml.org/sax/features/external-general-entities", false);
      factory.setFeature("http://xml.org/sax/features/external-parameter-entities", false);
      factory.setFeature("http://apache.org/xml/features/nonvalidating/load-external-dtd", false);
      XMLReader reader = factory.newSAXParser().getXMLReader();
      reader.setProperty(XMLConstants.ACCESS_EXTERNAL_DTD, "");
      reader.setProperty("http://apache.org/xml/properties/locale", Locale.ROOT);
      limit(reader, "maxElementDepth", DEPTH_MAX + (document ? 1 : 2));
      limit(reader, "elementAttributeLimit", ATTRIBUTES_MAX);
      limit(reader, "maxXMLNameLimit", NAME_CHARS_MAX);
      limit(reader, "entityExpansionLimit", EXPANSIONS_MAX);
      limit(reader, "maxGeneralEntitySizeLimit", chars + EXPANDED_CHARS_MAX);
      limit(reader, "totalEntitySizeLimit", chars + EXPANDED_CHARS_MAX);
      // The parser's own handler would print errors.
      reader.setErrorHandler(new DefaultHandler());
      return reader;
    } catch (ParserConfigurationException | SAXException e) {
      throw new IllegalStateException("the JDK's XML parser lacks a safeguard", e);
    }
  }

  private static void limit(XMLReader reader, String name, int value) throws SAXException {
    reader.setProperty("jdk.xml." + name, Integer.toString(value));
  }

  /// Returns a value for output, with its declaration in canonical form.
  public static String write(String value) {
    XmlDeclaration declaration = XmlDeclaration.of(value);
    String head = declaration.text();
    int from = declaration.length();
    return head + value.substring(head.isEmpty() && value.startsWith("\n", from) ? from + 1 : from);
  }

  /// Concatenates at least one value, under the declaration that they have in common.
  public static String concatenated(List<String> values) {
    StringBuilder bodies = new StringBuilder();
    XmlDeclaration common = XmlDeclaration.of(values.getFirst());
    for (String value : values) {
      XmlDeclaration own = XmlDeclaration.of(value);
      common = common.commonWith(own);
      ValueLimit.require((long) bodies.length() + value.length());
      bodies.append(value, own.length(), value.length());
    }
    return common.text() + bodies;
  }
}
