package io.halcyon.sql.kernel;

import io.halcyon.core.failure.SqlState;
import io.halcyon.sql.context.SessionContext;
import io.halcyon.sql.error.SqlError;
import io.halcyon.sql.text.scalar.XmlText;

/// The casts of `xml`, and the functions that need no more than its text.
final class XmlFunctions {

  private XmlFunctions() {}

  static void define(KernelTable table) {
    table.oneIn(
        "texttoxml",
        (String text, SessionContext session) -> XmlText.validated(text, wantsDocument(session)));
    table.one("xmltotext", (String text) -> text);
    table.one("xmlparse_document", (String text) -> XmlText.validated(text, true));
    table.one("xmlparse_content", (String text) -> XmlText.validated(text, false));
    table.one("xmlserialize_document", XmlFunctions::requireDocument);
    table.one("xmlserialize_content", (String text) -> text);
    table.oneIn(
        "xml_is_well_formed",
        (String text, SessionContext session) ->
            XmlText.isWellFormed(text, wantsDocument(session)));
    table.one("xml_is_well_formed_document", (String text) -> XmlText.isWellFormed(text, true));
    table.one("xml_is_well_formed_content", (String text) -> XmlText.isWellFormed(text, false));
  }

  private static String requireDocument(String text) {
    if (!XmlText.isWellFormed(text, true)) {
      throw new SqlError(SqlState.NOT_AN_XML_DOCUMENT, "not an XML document");
    }
    return text;
  }

  private static boolean wantsDocument(SessionContext session) {
    return XmlText.wantsDocument(session.services().settings().find(XmlText.SETTING));
  }
}
