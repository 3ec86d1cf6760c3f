"""Writes the tables in this directory with Spark. NAME.jsonl has the rows that Spark reads from the table NAME.

    pip install pyspark==4.1.4 pyarrow
    python write.py JARS [NAME...]

JARS is a directory with iceberg-spark-runtime-4.1_2.13 1.11.0, and delta-spark_4.1_2.13 4.4.0 with its dependencies
named delta-* and unitycatalog-*, all from Maven Central. Each function with @table fills one table.
"""
import json
import shutil
import sys
from datetime import datetime
from decimal import Decimal
from pathlib import Path

import pyarrow as pa
import pyarrow.parquet as pq
from pyspark.sql import Row, SparkSession

HERE = Path(__file__).parent
# Iceberg stores absolute paths, so the tables are written to a directory that says nothing about the machine.
WAREHOUSE = Path('/tmp/warehouse')
TABLES = {}

spark = SparkSession.builder.master('local[1]').config(map={
    'spark.driver.extraClassPath': f'{sys.argv[1]}/*',
    'spark.driver.host': '127.0.0.1',
    'spark.ui.enabled': 'false',
    'spark.sql.session.timeZone': 'UTC',
    'spark.sql.shuffle.partitions': '1',
    'spark.sql.codegen.wholeStage': 'false',
    'spark.sql.extensions': 'io.delta.sql.DeltaSparkSessionExtension,'
                            'org.apache.iceberg.spark.extensions.IcebergSparkSessionExtensions',
    'spark.sql.catalog.spark_catalog': 'org.apache.spark.sql.delta.catalog.DeltaCatalog',
    'spark.sql.catalog.ice': 'org.apache.iceberg.spark.SparkCatalog',
    'spark.sql.catalog.ice.type': 'hadoop',
    'spark.sql.catalog.ice.cache-enabled': 'false',
    'spark.sql.catalog.ice.warehouse': str(WAREHOUSE),
    'spark.databricks.delta.snapshotPartitions': '1',
    'spark.databricks.delta.checkpoint.partSize': '4',
}).getOrCreate()
iceberg = spark._jvm.org.apache.iceberg
delta = spark._jvm.org.apache.spark.sql.delta


class Table:
    def __init__(self, name):
        self.format, short_name = name.split('/')
        self.name = name
        self.path = WAREHOUSE / name
        self.id = f'delta.`{self.path}`' if self.format == 'delta' else f'ice.iceberg.{short_name}'

    def sql(self, *statements):
        """Runs statements in which $t stands for the table."""
        for statement in statements:
            spark.sql(statement.replace('$t', self.id))

    def create(self, columns, properties, partitions=None):
        pairs = ', '.join(f"'{key}' = '{value}'" for key, value in properties.items())
        layout = f'PARTITIONED BY ({partitions})' if partitions else ''
        self.sql(f'CREATE TABLE $t ({columns}) USING {self.format} {layout} TBLPROPERTIES ({pairs})')

    def as_iceberg(self):
        return iceberg.spark.Spark3Util.loadIcebergTable(spark._jsparkSession, self.id)

    def save(self):
        """Copies the table here, without checksums and old metadata files, and writes its rows."""
        rows = spark.sql(f'SELECT * FROM {self.id} ORDER BY id').collect()
        target = HERE / self.name
        shutil.rmtree(target, ignore_errors=True)
        shutil.copytree(self.path, target, ignore=shutil.ignore_patterns('*.crc', '*.metadata.json', '*.text'))
        if self.format == 'iceberg':
            current = self.as_iceberg().operations().current().metadataFileLocation()
            shutil.copy(current, target / 'metadata/last.metadata.json')
        lines = [json.dumps(to_json(row), separators=(',', ':')) + '\n' for row in rows]
        target.with_suffix('.jsonl').write_text(''.join(lines))


def to_json(value):
    """Gives a value the shape that it has in Lisping: a map is a list of pairs, and a decimal has no trailing zeros."""
    if isinstance(value, Row):
        return {name: to_json(field) for name, field in value.asDict().items()}
    if isinstance(value, dict):
        return to_json(list(value.items()))
    if isinstance(value, (list, tuple)):
        return [to_json(item) for item in value]
    if isinstance(value, datetime):
        return value.isoformat(timespec='microseconds')
    if isinstance(value, Decimal):
        return format(value.normalize(), 'f')
    return value


def table(fill):
    TABLES[fill.__name__.replace('_', '/', 1)] = fill


DAYS = 'id bigint, day string'
VECTORS = {'delta.enableDeletionVectors': 'true'}
MERGE_ON_READ = {'write.delete.mode': 'merge-on-read'}


def insert_ids(start, end):
    """The even ids have the day a, and the odd ones b."""
    return f"INSERT INTO $t SELECT id, if(id % 2 = 0, 'a', 'b') FROM range({start}, {end})"


def fill_with_deletes(t, properties):
    """Writes three files to each day. One file is hit by two deletes, and the last ones are newer than both."""
    t.create(DAYS, properties, 'day')
    t.sql(insert_ids(0, 8), insert_ids(8, 16), 'DELETE FROM $t WHERE id IN (2, 7, 8)',
          'DELETE FROM $t WHERE id IN (4, 11)', insert_ids(16, 20))


def fill_with_renames(t, properties):
    """Swaps, renames, drops and adds fields at every depth, between two inserts."""
    t.create('id bigint, shop string, note string, s struct<a: int, b: int, c: int>, '
             'list array<struct<a: int>>, map map<string, struct<a: int>>', properties, 'shop')
    t.sql("INSERT INTO $t SELECT 1, 'x', 'old', struct(1, 2, 3), array(struct(4)), map('k', struct(5))")
    for rename in ['shop TO store', 's.a TO t', 's.b TO a', 's.t TO b', 'list.element.a TO item', 'map.value.a TO entry']:
        t.sql(f'ALTER TABLE $t RENAME COLUMN {rename}')
    t.sql('ALTER TABLE $t DROP COLUMNS (note, s.c)', 'ALTER TABLE $t ADD COLUMNS (note string, s.c int)',
          "INSERT INTO $t SELECT 2, 'y', struct(6, 7, 8), array(struct(9)), map('l', struct(10)), 'new'")


def fill_with_widening(t, properties):
    t.create('id int, ratio float, price decimal(4,2)', properties)
    t.sql('INSERT INTO $t VALUES (-1, 0.1, 12.34)')
    for change in ['id TYPE bigint', 'ratio TYPE double', 'price TYPE decimal(20,2)']:
        t.sql(f'ALTER TABLE $t ALTER COLUMN {change}')
    t.sql('INSERT INTO $t VALUES (5000000000, 0.1, 123456789012345678.91)')


def fill_with_checkpoint(t, properties):
    """Version 3 has a checkpoint with a deletion vector. Version 4 deletes another row of the same file."""
    t.create(DAYS, {**VECTORS, 'delta.checkpointInterval': 3, **properties}, 'day')
    t.sql(insert_ids(0, 6), 'DELETE FROM $t WHERE id IN (1, 2)', insert_ids(6, 8), 'DELETE FROM $t WHERE id = 4')


def fill_with_times(t, properties, partitions):
    """Writes three files, for filters: with microseconds, with a null, and with only nulls."""
    t.create('id bigint, shop string, at timestamp_ntz, n int', properties, partitions)
    t.sql("""INSERT INTO $t VALUES
        (1, 'a/b+%', timestamp_ntz'2026-03-01 00:00:00.000001', -5), (2, 'a/b+%', timestamp_ntz'2026-03-01 23:59:59.999999', 5),
        (3, 'c', timestamp_ntz'2026-03-02 00:00:00.000001', 7), (4, 'c', timestamp_ntz'2026-03-02 08:00:00.000001', null),
        (5, null, null, null)""")


@table
def iceberg_deletes(t):
    fill_with_deletes(t, {**MERGE_ON_READ, 'write.delete.granularity': 'file'})


@table
def iceberg_shared_deletes(t):
    """One delete file has positions in two data files. The rewritten manifests have explicit sequence numbers."""
    fill_with_deletes(t, {**MERGE_ON_READ, 'write.delete.granularity': 'partition', 'commit.manifest.min-count-to-merge': 2})


@table
def iceberg_vectors(t):
    fill_with_deletes(t, {**MERGE_ON_READ, 'format-version': 3})


@table
def iceberg_equality(t):
    """An equality delete removes the id 2 from the day a. Spark's SQL writes none, so this uses Iceberg's API."""
    t.create(DAYS, MERGE_ON_READ, 'day')
    t.sql(insert_ids(0, 4))
    file = t.path / 'data/day=a/equality.parquet'
    schema = pa.schema([pa.field('id', pa.int64(), metadata={'PARQUET:field_id': '1'})])
    pq.write_table(pa.table({'id': [2]}, schema), file)
    field_ids = spark.sparkContext._gateway.new_array(spark._jvm.int, 1)
    field_ids[0] = 1
    deletes = (iceberg.FileMetadata.deleteFileBuilder(t.as_iceberg().spec()).ofEqualityDeletes(field_ids)
               .withPath(str(file)).withPartitionPath('day=a').withRecordCount(1).withFileSizeInBytes(file.stat().st_size))
    t.as_iceberg().newRowDelta().addDeletes(deletes.build()).commit()
    t.sql(insert_ids(4, 6))


@table
def iceberg_v1(t):
    """Format version 1, with two partition specs, and a delete that rewrites a file."""
    t.create(DAYS, {'format-version': 1}, 'day')
    t.sql(insert_ids(0, 4), 'ALTER TABLE $t DROP PARTITION FIELD day', 'ALTER TABLE $t ADD PARTITION FIELD truncate(4, id)',
          insert_ids(4, 6), 'DELETE FROM $t WHERE id = 2')


@table
def iceberg_renames(t):
    fill_with_renames(t, {'format-version': 2})


@table
def iceberg_name_mapping(t):
    """An imported file has no field ids, and its columns are renamed afterwards."""
    t.create('id bigint, cost int, s struct<a: int>', {'format-version': 2})
    spark.sql("SELECT named_struct('a', 3) s, 2 cost, 1L id").write.parquet(f'{t.path}/data')
    t.sql(f"CALL ice.system.add_files('$t', '`parquet`.`{t.path}/data`')", 'ALTER TABLE $t RENAME COLUMN cost TO price',
          'ALTER TABLE $t RENAME COLUMN s.a TO b', 'INSERT INTO $t SELECT 4, 5, struct(6)')


@table
def iceberg_widening(t):
    fill_with_widening(t, {'format-version': 2})


@table
def iceberg_times(t):
    fill_with_times(t, {'format-version': 2}, 'shop, day(at)')


@table
def iceberg_compacted(t):
    t.create(DAYS, {'format-version': 2})
    t.sql(insert_ids(0, 2), insert_ids(2, 4),
          "CALL ice.system.rewrite_data_files(table => '$t', options => map('rewrite-all', 'true'))", insert_ids(4, 6))


@table
def iceberg_orc(t):
    t.create(DAYS, {'write.format.default': 'orc'})
    t.sql(insert_ids(0, 1))


@table
def iceberg_avro(t):
    t.create(DAYS, {'write.format.default': 'avro'})
    t.sql(insert_ids(0, 1))


@table
def delta_vectors(t):
    fill_with_deletes(t, VECTORS)


@table
def delta_bitset(t):
    """The file has several row groups. Its vector is a bitset, in a directory with a random name."""
    t.create('id bigint', {**VECTORS, 'delta.randomizeFilePrefixes': 'true'})
    settings = spark._jsc.hadoopConfiguration()
    settings.set('parquet.block.size', '16000')
    t.sql('INSERT INTO $t FROM range(6300)')
    settings.unset('parquet.block.size')
    t.sql('DELETE FROM $t WHERE id % 3 > 0')


@table
def delta_inline(t):
    """Spark writes each vector to a file, so this moves one into the log, with Delta Lake's own encoder."""
    t.create(DAYS, VECTORS)
    t.sql(insert_ids(0, 40), 'DELETE FROM $t WHERE id BETWEEN 2 AND 36')
    [file] = t.path.rglob('deletion_vector_*.bin')
    text = getattr(getattr(delta.util, 'Codec$Base85Codec$'), 'MODULE$').encodeBytes(file.read_bytes()[5:-4])
    commit = t.path / f'_delta_log/{2:020}.json'
    actions = [json.loads(line) for line in commit.read_text().splitlines()]
    [vector] = [action['add']['deletionVector'] for action in actions if 'add' in action]
    vector.update(storageType='i', pathOrInlineDv=text)
    del vector['offset']
    commit.write_text(''.join(json.dumps(action) + '\n' for action in actions))
    for stale in [file, *t.path.rglob('*.crc')]:
        stale.unlink()
    delta.DeltaLog.clearCache()


@table
def delta_multipart(t):
    fill_with_checkpoint(t, {})


@table
def delta_sidecars(t):
    fill_with_checkpoint(t, {'delta.checkpointPolicy': 'v2'})


@table
def delta_by_name(t):
    fill_with_renames(t, {'delta.columnMapping.mode': 'name'})


@table
def delta_by_id(t):
    fill_with_renames(t, {'delta.columnMapping.mode': 'id'})


@table
def delta_widening(t):
    fill_with_widening(t, {'delta.enableTypeWidening': 'true'})


@table
def delta_times(t):
    fill_with_times(t, {'delta.enableChangeDataFeed': 'true'}, 'shop')


@table
def delta_conversions(t):
    """Widens columns to other kinds of type, which Iceberg's format version 2 cannot."""
    t.create('id smallint, ratio int, price int, at date, list array<decimal(4,1)>',
             {'delta.enableTypeWidening': 'true', 'delta.feature.timestampNtz': 'supported'})
    t.sql("INSERT INTO $t SELECT 1, 2, 3, date'2026-03-01', array(4.5)")
    for change in ['id TYPE bigint', 'ratio TYPE double', 'price TYPE decimal(20,2)', 'at TYPE timestamp_ntz',
                   'list.element TYPE decimal(20,2)']:
        t.sql(f'ALTER TABLE $t ALTER COLUMN {change}')


@table
def delta_compacted(t):
    """The second append is followed by a compaction. The V2 checkpoint is Parquet, and has no statistics as JSON."""
    setting = 'spark.databricks.delta.checkpointV2.topLevelFileFormat'
    t.create(DAYS, {'delta.checkpointPolicy': 'v2', 'delta.checkpointInterval': 3, 'delta.checkpoint.writeStatsAsJson': 'false'})
    t.sql(f'SET {setting} = parquet', insert_ids(0, 2), insert_ids(2, 4), 'OPTIMIZE $t', insert_ids(4, 6), f'RESET {setting}')


def write(name):
    t = Table(name)
    shutil.rmtree(t.path, ignore_errors=True)
    TABLES[name](t)
    t.save()


if __name__ == '__main__':
    for name in sys.argv[2:] or TABLES:
        write(name)
