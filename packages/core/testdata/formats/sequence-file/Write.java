// Writes the SequenceFiles in this folder. With the jars of Hadoop 3.4.2: java -cp 'JARS/*' Write.java
import java.util.function.IntFunction;
import org.apache.hadoop.conf.Configuration;
import org.apache.hadoop.fs.*;
import org.apache.hadoop.io.*;
import org.apache.hadoop.io.SequenceFile.*;
import org.apache.hadoop.io.compress.*;

public class Write {
  static final long[] LONGS = {0, -1, 127, 128, -112, -113, Long.MAX_VALUE, Long.MIN_VALUE};

  public static void main(String[] args) throws Exception {
    IntFunction<Writable> word = i -> new Text("é\n" + i);
    IntFunction<Writable> big = i -> new LongWritable((1L << 53) + i);
    write("words-none", 30, word, big, CompressionType.NONE, null);
    write("words-record-deflate", 30, word, big, CompressionType.RECORD, new DefaultCodec());
    write("words-record-snappy", 30, word, big, CompressionType.RECORD, new SnappyCodec());
    write("words-block-gzip", 30, word, big, CompressionType.BLOCK, new GzipCodec());
    write("words-block-bzip2", 30, word, big, CompressionType.BLOCK, new BZip2Codec());
    write("words-block-snappy", 30, word, big, CompressionType.BLOCK, new SnappyCodec());
    write("bytes-null", 3, i -> new BytesWritable(new byte[] {(byte) -i, 13}, i), i -> NullWritable.get(), CompressionType.BLOCK, new SnappyCodec());
    write("vint-vlong", 8, i -> new VIntWritable((int) LONGS[i]), i -> new VLongWritable(LONGS[i]), CompressionType.NONE, null);
    write("int-double", 1, i -> new IntWritable(-7), i -> new DoubleWritable(0.1), CompressionType.NONE, null);
    write("short-float", 1, i -> new ShortWritable((short) -300), i -> new FloatWritable(1.5f), CompressionType.NONE, null);
    write("byte-boolean", 1, i -> new ByteWritable((byte) -2), i -> new BooleanWritable(true), CompressionType.NONE, null);
    write("text-map", 1, word, i -> new MapWritable(), CompressionType.NONE, null);
  }

  static void write(String name, int count, IntFunction<Writable> key, IntFunction<Writable> value, CompressionType type, CompressionCodec codec) throws Exception {
    Configuration conf = new Configuration();
    conf.setClass("fs.file.impl", RawLocalFileSystem.class, FileSystem.class);
    Metadata metadata = new Metadata();
    metadata.set(new Text("owner"), new Text("ann"));
    try (Writer writer = SequenceFile.createWriter(conf, Writer.file(new Path(name + ".seq")), Writer.keyClass(key.apply(0).getClass()),
        Writer.valueClass(value.apply(0).getClass()), Writer.compression(type, codec), Writer.metadata(metadata))) {
      for (int i = 0; i < count; i++) {
        writer.append(key.apply(i), value.apply(i));
        if (i % 10 == 9) writer.sync();
      }
    }
  }
}
