// Writes the files hive-*.orc in this folder with ORC's Java library, which is the writer of Hive and Spark.
// With the jars of pyspark 4.1: java -Duser.timezone=America/New_York -cp 'JARS/*' Write.java
import java.nio.charset.StandardCharsets;
import java.sql.Date;
import java.sql.Timestamp;
import java.util.*;
import java.util.stream.IntStream;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.hive.common.type.HiveDecimal;
import org.apache.hadoop.hive.ql.exec.vector.*;
import org.apache.hadoop.hive.serde2.io.DateWritable;
import org.apache.orc.*;

public class Write {
  static final int STRIPE_ROWS = 100;

  public static void main(String[] args) throws Exception {
    for (var version : List.of("0.11", "0.12"))
      write("types-" + version, options().version(OrcFile.Version.byName(version)),
          "flag:boolean,tiny:tinyint,small:smallint,int:int,big:bigint,float:float,double:double,text:string,"
              + "char:char(4),varchar:varchar(4),raw:binary,price:decimal(9,2),wide:decimal(38,10),"
              + "stops:array<struct<name:string,fare:decimal(4,2)>>,votes:map<string,array<int>>",
          of(1, -128, -32768, Integer.MIN_VALUE, Long.MIN_VALUE, 1.5, 0.1, "\u00e9", "ab", "ab", "\0\1", "12.50",
              "-9999999999999999999999999999.9999999999", of(of("a", "1.10"), null, of(null, "2")),
              of(of("x", of(1, null)), of("y", null))),
          new Object[15],
          of(0, 127, 32767, Integer.MAX_VALUE, Long.MAX_VALUE, Double.NaN, Double.NEGATIVE_INFINITY, "", "abcd", "",
              "", "-100", "0.5", of(), of()));

    var times = List.of("0001-01-01 00:00:00", "1582-10-04 12:00:00", "1800-06-01 12:00:00", "1969-12-31 12:00:00.5",
        "1969-12-31 12:00:00.000001", "2016-01-15 23:30:00", "2016-07-15 23:30:00.123456", "9999-12-31 23:59:59.999999",
        "1582-10-04 23:59:59")
        .stream().map(time -> of(time.substring(0, 10), time)).toArray(Object[][]::new);
    write("julian", options(), "day:date,time:timestamp", times);
    write("gregorian", options().setProlepticGregorian(true), "day:date,time:timestamp", times);

    var sales = IntStream.range(0, 300)
        .mapToObj(id -> of(id, id % 7 == 0 ? null : "shop " + id % 3, "sale number " + id)).toArray(Object[][]::new);
    // Values span the chunks of so small a buffer.
    for (var codec : List.of("none", "zlib", "snappy", "zstd", "lz4"))
      write("sales-" + codec, options().compress(CompressionKind.valueOf(codec.toUpperCase())).bufferSize(512),
          "id:int,shop:string,note:string", sales);

    write("lzo", options().compress(CompressionKind.LZO), "id:int", of(1));
    write("union", options(), "id:int,either:uniontype<int,string>,inner:struct<n:int,either:uniontype<int,string>>",
        of(1, null, of(2, null)));
    write("acid", options(),
        "operation:int,originalTransaction:bigint,bucket:int,rowId:bigint,currentTransaction:bigint,row:struct<id:int>",
        of(0, 1, 0, 0, 1, of(7)));
    write("empty", options(), "");
  }

  static Object[] of(Object... values) {
    return values;
  }

  static OrcFile.WriterOptions options() throws Exception {
    var configuration = new Configuration();
    return OrcFile.writerOptions(configuration).fileSystem(FileSystem.getLocal(configuration).getRaw())
        .overwrite(true).compress(CompressionKind.ZLIB).enforceBufferSize();
  }

  static void write(String name, OrcFile.WriterOptions options, String columns, Object[]... rows) throws Exception {
    var type = TypeDescription.fromString("struct<" + columns + ">");
    try (var writer = OrcFile.createWriter(new Path("hive-" + name + ".orc"), options.setSchema(type))) {
      for (int row = 0; row < rows.length; row++) {
        // This ends a stripe, and leaves a footer between it and the next, as Hive's streaming does.
        if (row > 0 && row % STRIPE_ROWS == 0) writer.writeIntermediateFooter();
        var batch = type.createRowBatch();
        batch.size = 1;
        for (int column = 0; column < batch.numCols; column++) set(batch.cols[column], 0, rows[row][column]);
        writer.addRowBatch(batch);
      }
    }
  }

  static void set(ColumnVector column, int at, Object value) {
    if (value == null) {
      column.noNulls = false;
      column.isNull[at] = true;
    } else if (value instanceof Object[] parts) setNested(column, at, parts);
    else if (column instanceof DateColumnVector days) days.vector[at] = DateWritable.dateToDays(Date.valueOf((String) value));
    else if (column instanceof LongColumnVector longs) longs.vector[at] = ((Number) value).longValue();
    else if (column instanceof DoubleColumnVector doubles) doubles.vector[at] = (Double) value;
    else if (column instanceof DecimalColumnVector decimals) decimals.set(at, HiveDecimal.create((String) value));
    else if (column instanceof TimestampColumnVector times) times.set(at, Timestamp.valueOf((String) value));
    else ((BytesColumnVector) column).setVal(at, ((String) value).getBytes(StandardCharsets.UTF_8));
  }

  static void setNested(ColumnVector column, int at, Object[] parts) {
    if (column instanceof MultiValuedColumnVector lists) {
      lists.offsets[at] = lists.childCount;
      lists.lengths[at] = parts.length;
    }
    for (int part = 0; part < parts.length; part++) {
      if (column instanceof StructColumnVector structs) set(structs.fields[part], at, parts[part]);
      else if (column instanceof ListColumnVector lists) set(lists.child, lists.childCount++, parts[part]);
      else if (column instanceof MapColumnVector maps && parts[part] instanceof Object[] pair) {
        set(maps.keys, maps.childCount, pair[0]);
        set(maps.values, maps.childCount++, pair[1]);
      }
    }
  }
}
