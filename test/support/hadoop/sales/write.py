"""Writes the files of the example table shop.sales, one for each day. It needs `pip install pyarrow`."""
from decimal import Decimal
from pathlib import Path

import pyarrow as pa
from pyarrow import orc

SCHEMA = pa.schema({"id": pa.int64(), "shop": pa.string(), "amount": pa.decimal128(9, 2)})
DAYS = {
    "2026-02-28": [(1, "north", "8.00"), (2, "south", "21.40")],
    "2026-03-01": [(3, "north", "12.50"), (4, "south", "3.20"), (5, "north", "7.25"), (6, "west", "40.00")],
    "2026-03-02": [(7, "south", "5.10"), (8, "west", "19.99")],
}

for day, sales in DAYS.items():
    rows = [{"id": number, "shop": shop, "amount": Decimal(amount)} for number, shop, amount in sales]
    orc.write_table(pa.Table.from_pylist(rows, SCHEMA), Path(__file__).with_name(f"{day}.orc"), compression="zlib")
