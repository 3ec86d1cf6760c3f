# Writes the Avro files in this folder. It needs `pip install fastavro cramjam backports.zstd`.
from datetime import date
from decimal import Decimal
from fastavro import writer


def write(name, schema, records, codec="null"):
    with open(f"{name}.avro", "wb") as file:
        writer(file, schema, records, codec=codec, sync_interval=150)


def record(name, **fields):
    return {"type": "record", "name": name, "fields": [{"name": n, "type": t} for n, t in fields.items()]}


def logical(base, name, **more):
    return {"type": base, "logicalType": name, **more}


sale = record("Sale", id="long", shop=["null", "string"], day=logical("int", "date"), tags={"type": "array", "items": "int"})
sales = [{"id": 2**53 + i, "shop": f"é\n{i}" if i % 3 else None, "day": date(2026, 3, i + 1), "tags": [i, -i - 1]} for i in range(30)]
for codec in ["null", "deflate", "snappy", "zstandard", "bzip2", "xz"]:
    write(f"sales-{codec}", sale, sales, codec)
write("empty", sale, [])
write("strings", "string", ["a", "b"])

columns = {
    "yes": ("boolean", True),
    "int": ("int", -(2**31)),
    "longs": ({"type": "array", "items": "long"}, [0, -1, 2**48, -(2**48) - 1, 2**63 - 1, -(2**63)]),
    "float": ("float", 1.5),
    "double": ("double", -0.0),
    "bytes": ("bytes", b"\xff\x00"),
    "fixed": ({"type": "fixed", "name": "other.Two", "size": 2}, b"\x80\n"),
    "again": ("other.Two", b"ab"),
    "enum": ({"type": "enum", "name": "Suit", "symbols": ["CLUBS", "HEARTS"]}, "HEARTS"),
    "map": ({"type": "map", "values": "int"}, {"__proto__": 1, "2": 2, "1": 3}),
    "__proto__": ("string", "own"),
    "unions": ({"type": "array", "items": ["null", "int", "double", "Suit"]}, [None, 1, 1.0, "CLUBS"]),
    "list": (record("Node", next=["Node", "null"]), {"next": {"next": None}}),
    "price": (logical("bytes", "decimal", precision=30, scale=2), Decimal("-12345678901234567890.10")),
    "rate": ({**logical("fixed", "decimal", precision=4, scale=3), "name": "Rate", "size": 2}, Decimal("0.005")),
    "millis": (logical("long", "timestamp-millis"), -1),
    "micros": (logical("long", "timestamp-micros"), -1),
    "nanos": (logical("long", "timestamp-nanos"), 1772440200123456789),
    "local": (logical("long", "local-timestamp-micros"), 1772440200000000),
    "time": (logical("long", "time-micros"), 5),
    "unknown": (logical("int", "weekday"), 3),
}
write("types", record("shop.Types", **{n: t for n, (t, _) in columns.items()}), [{n: v for n, (_, v) in columns.items()}])
