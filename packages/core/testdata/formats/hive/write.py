"""Writes the files in this folder with the serdes of Hive 2.3 and with Spark, in New York's time zone.

It needs Java 17 and `pip install pyspark==4.1.4`.
"""
import json
import os
import shutil
import tempfile
from pathlib import Path

from pyspark.sql import SparkSession

HERE = Path(__file__).absolute().parent
FORMATS = {"textfile": "txt", "sequencefile": "seq", "avro": "avro", "orc": "orc", "parquet": "parquet"}
TABLES = {
    "flat": (
        "id bigint, name string, amount decimal(9,2), since date, seen timestamp, ok boolean",
        r"""(1, 'plain', 12.50, date'2016-02-29', timestamp'2016-01-15 23:30:00', true),
        (2, '"Best" of C:\\new', -0.01, date'9999-12-31', timestamp'2016-07-15 23:30:00.123', false),
        (9007199254740993, '', 0, date'1969-12-31', timestamp'1965-06-01 12:00:00', true),
        (4, null, null, null, null, null)""",
    ),
    "nested": (
        """id int, tags array<string>, counts map<string,int>, geo struct<lat:double,city:string>,
        items array<struct<sku:string,sizes:array<int>>>""",
        """(1, array('a', null, 'é'), map('x', 1, 'y', null), struct(59.5d, 'Oslo'),
            array(struct('s', array(1, 2)), struct('t', array(3)))),
        (2, null, null, null, null),
        (3, array('b'), map('z', 0), struct(null, 'Rome'), array(struct(null, null)))""",
    ),
    "ancient": (
        "since date, seen timestamp, visits array<struct<day:date,at:timestamp>>",
        """(date'0001-01-01', timestamp'0001-01-01 00:00:00', array(struct(date'1500-03-01', timestamp'1850-06-01 12:00:00'))),
        (date'1582-10-15', timestamp'1582-10-04 23:00:00', null)""",
    ),
}
ODD_TYPES = "int", "bigint", "double", "boolean", "decimal(5,2)", "date", "timestamp", "binary", "array<int>", "map<int,string>"
ODD_FIELDS = [
    "", "\\N", "null", "7", "+7", "-0", "007", " 7", "7 ", "7.", "7.9", "-7.9", ".5", ".", "-", "7e2", "7d", "1,5", "1.005", "-1.005",
    "999.995", "2147483648", "-2147483648", "9223372036854775808", "NaN", "-Infinity", "TRUE", "t", "2016-2-3", "2016-02-30",
    "2016-13-01", "2016-02-03 4:5:6", "2016-02-03 25:00:00", "2016-02-03 04:05", "2016-02-03T04:05:06", "2016-02-03 04:05:06.5",
    "YWI=", "a!", "1\x022\x02", "1\x03a\x0201\x03b\x02x\x03c\x022\x023\x03d\x03e",
]


def keep(table, name):
    [part] = Path("spark-warehouse", table).glob("part-*")
    shutil.copyfile(part, HERE / name)


def write_tables(spark):
    for name, (columns, rows) in TABLES.items():
        for stored_as, extension in FORMATS.items():
            spark.sql(f"create table {name}_{extension} ({columns}) stored as {stored_as}")
            spark.sql(f"insert into {name}_{extension} values {rows}")
            keep(f"{name}_{extension}", f"{name}.{extension}")
    # Hive 1 did not write the names of the columns.
    spark.sql("create table unnamed (`_col0` int, `_col1` string) stored as orc")
    spark.sql("insert into unnamed values (1, 'Oslo')")
    keep("unnamed", "unnamed.orc")
    for mode in "legacy", "corrected":
        for values in "datetime", "int96":
            spark.conf.set(f"spark.sql.parquet.{values}RebaseModeInWrite", mode.upper())
        spark.sql(f"create table {mode} using parquet as select * from ancient_txt")
        keep(mode, f"ancient-spark-{mode}.parquet")


def record_odd_fields(spark):
    """Records what Hive makes of each odd field, in a column of each type. Nulls are left out."""
    names = [kind.split("(")[0].split("<")[0] for kind in ODD_TYPES]
    spark.sql(f"create table odd ({', '.join(f'`{name}` {kind}' for name, kind in zip(names, ODD_TYPES))}) stored as textfile")
    Path("spark-warehouse/odd/000000_0").write_text("".join("\x01".join([field] * len(names)) + "\n" for field in ODD_FIELDS))
    rows = spark.sql("""select to_json(struct(*), map('timestampFormat', "yyyy-MM-dd'T'HH:mm:ss.SSSSSS")) from odd""").collect()
    (HERE / "odd-fields.jsonl").write_text("".join(f"[{json.dumps(field)},{row[0]}]\n" for field, row in zip(ODD_FIELDS, rows)))


with tempfile.TemporaryDirectory() as scratch:
    os.chdir(scratch)
    session = SparkSession.builder.master("local[1]").enableHiveSupport().config(map={
        "spark.driver.extraJavaOptions": "-Duser.timezone=America/New_York -XX:TieredStopAtLevel=1",
        "spark.driver.bindAddress": "127.0.0.1",
        "spark.driver.host": "127.0.0.1",
        "spark.sql.hive.convertMetastoreOrc": False,
        "spark.sql.hive.convertMetastoreParquet": False,
        "spark.ui.enabled": False,
    }).getOrCreate()
    write_tables(session)
    record_odd_fields(session)
    session.stop()
