package io.halcyon.sql.catalog;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.zip.DataFormatException;
import java.util.zip.Deflater;
import java.util.zip.Inflater;

/// Compresses the stored form of a table to about an eighth. The result is never stored or sent, so
/// the dictionary may change. Stateless.
final class PackedTable {
  private static final int CHUNK_BYTES = 4096;

  /// The text that most tables have, with the most frequent last.
  private static final byte[] DICTIONARY =
      """
      ,"checks":[],"foreignKeys":[{"id":1,"name":"_id_fkey","columns":[2],"table":1,\
      "referenced":[1],"index":1,"matchFull":false,"onUpdate":"NO_ACTION","onDelete":"CASCADE",\
      "setColumns":[],"deferrable":false,"initiallyDeferred":false,"validated":true,\
      "childDisabled":false,"parentDisabled":false}],"nextColumn":1,"nextIndex":3,"comment":null,\
      "materialized":null}],"indexes":[{"id":1,"number":1,"name":"_pkey","unique":true,\
      "constraint":true,"nullsNotDistinct":false,"parts":[{"column":1,"expression":null,"type":0,\
      "descending":false,"nullsFirst":false}],"include":[],"predicate":null,"partFrom":0,\
      "partCount":1,"state":"PUBLIC","comment":null,"storage":0},{"id":1,"number":2,"name":"_idx",\
      "unique":false,"constraint":false,"nullsNotDistinct":false,needs_level_22 {"kind":"table",\
      "id":1,"storage":1,"version":1,"schema":1,"name":"","columns":[{"id":1,"name":"id","type":20,\
      "modifier":-1,"notNull":true,"defaultText":"nextval('::regclass)","generated":\
      "IDENTITY_BY_DEFAULT","name":"created_at","type":1184,"modifier":-1,"notNull":true,\
      "defaultText":"now()","type":25,"modifier":-1,"notNull":false,"defaultText":null,\
      "generated":"NO","hidden":false,"missing":null,"comment":null,"domain":0},{"id":\
      """
          .getBytes(StandardCharsets.US_ASCII);

  private PackedTable() {}

  static byte[] pack(byte[] stored) {
    try (Deflater deflater = new Deflater(Deflater.DEFAULT_COMPRESSION, true)) {
      deflater.setDictionary(DICTIONARY);
      deflater.setInput(stored);
      deflater.finish();
      ByteArrayOutputStream packed = new ByteArrayOutputStream();
      byte[] chunk = new byte[CHUNK_BYTES];
      while (!deflater.finished()) {
        packed.write(chunk, 0, deflater.deflate(chunk));
      }
      return packed.toByteArray();
    }
  }

  /// Returns the table with unresolved types.
  ///
  /// @throws io.halcyon.sql.error.SqlError as {@link DescriptorCodec#parse}
  static TableDescriptor unpack(byte[] packed) {
    try (Inflater inflater = new Inflater(true)) {
      inflater.setDictionary(DICTIONARY);
      inflater.setInput(packed);
      ByteArrayOutputStream stored = new ByteArrayOutputStream(CHUNK_BYTES);
      byte[] chunk = new byte[CHUNK_BYTES];
      for (int bytes = inflater.inflate(chunk); bytes > 0; bytes = inflater.inflate(chunk)) {
        stored.write(chunk, 0, bytes);
      }
      return (TableDescriptor) DescriptorCodec.parse(stored.toByteArray());
    } catch (DataFormatException e) {
      throw new IllegalStateException("a packed table is damaged", e);
    }
  }
}
