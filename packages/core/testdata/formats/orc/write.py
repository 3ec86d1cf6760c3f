# Writes the files arrow-*.orc in this folder with ORC's C++ library. It needs `pip install pyarrow`.
from datetime import date, datetime
import pyarrow as pa
from pyarrow import orc


def write(name, columns, **options):
    orc.write_table(pa.table(columns), f"arrow-{name}.orc", compression="zlib", **options)


times = [datetime(1, 1, 1), datetime(1969, 12, 31, 23, 59, 59, 500000)]
write("times", {
    "day": [date(1, 1, 1), date(1582, 10, 10)],
    "time": times,
    "instant": pa.array(times, pa.timestamp("us", "UTC")),
    "fine": pa.array([1, 1000], pa.timestamp("ns")),
})

# Each column makes the writer choose another kind of run.
rows = range(600)
for version in "0.11", "0.12":
    write(f"runs-{version}", {
        "repeated": [-(n // 5) for n in rows],
        "stepped": [2**32 + 900 - 3 * n for n in rows],
        "falling": [2**32 + 900 - n * n for n in rows],
        "wide": [(n % 7 - 3) * (2**61 + 1) for n in rows],
        "patched": [2**40 if n % 400 == 9 else n * n % 11 - 5 for n in rows],
    }, file_version=version)

# One stripe has several pages, and one list is longer than the reader's step.
rows = range(7000)
write("pages", {
    "id": rows,
    "day": pa.array([2932896 if n == 2500 else n - 100 for n in rows], pa.date32()),
    "shop": [None if n % 7 == 0 else f"shop {n % 3}" for n in rows],
    "items": [list(range(70000 if n == 5 else n % 3)) for n in rows],
}, dictionary_key_size_threshold=1)
