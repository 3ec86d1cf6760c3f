"""Writes the files of test/skipping.test.ts to the current directory. It needs pyarrow.

Each file has 24 rows in groups of 4. Neighboring groups share the value at their edge.
"""
import pyarrow as pa
from pyarrow import orc, parquet

DAY = 86_400_000_000
STEPS = [(row + 1) // 2 - 4 for row in range(24)]


def create_table(first_day):
    return pa.table({
        "id": pa.array(STEPS, pa.int32()),
        "n": pa.array([None if row in (1, 8, 9, 10, 11) else row // 5 for row in range(24)], pa.int64()),
        "big": pa.array([step if step < 4 else 2**60 + step for step in STEPS], pa.int64()),
        "x": [float("nan") if row % 7 == 2 else step / 2 for row, step in enumerate(STEPS)],
        "text": [["", "a", "b" * 80, "\uffff", "\U0001f600"][row // 5] for row in range(24)],
        "day": pa.array([first_day + step for step in STEPS], pa.date32()),
        "at": pa.array([(first_day + step) * DAY + 999 for step in STEPS], pa.timestamp("us", "UTC")),
    })


def write_parquet(name, table, metadata=None, **options):
    with parquet.ParquetWriter(f"{name}.parquet", table.schema, store_schema=False, **options) as writer:
        writer.write_table(table, row_group_size=4)
        writer.add_key_value_metadata(metadata or {})


recent = create_table(20_000)
write_parquet("plain", recent)
write_parquet("few-statistics", recent, write_statistics=["n"])
write_parquet("int96", recent, use_deprecated_int96_timestamps=True)
write_parquet("old-calendar", create_table(-200_000), {"org.apache.spark.version": "2.4.8"})
write_parquet("zone", recent, {"writer.time.zone": "Asia/Tokyo"})
orc.write_table(recent, "plain.orc", batch_size=4, stripe_size=1)
assert orc.ORCFile("plain.orc").nstripes == 6
