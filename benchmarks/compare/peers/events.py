"""The schemas and queries of the events suite. As a script, it writes one input file: events.py ORDERS PATH

The extension of PATH selects the format. JSON Lines and Parquet get nested orders, and CSV gets flat ones.
"""
import sys

# An order arrives about every five seconds. Every twentieth repeats the id of an earlier one, which `dedupe` must find.
ORDERS = """
    select md5((case when i % 20 = 19 then hash(i, 9) % i else i end)::text)::uuid::text as id,
        timestamptz '2026-03-01 00:00:00+00' + to_microseconds(i * 5184001 + (hash(i) % 1000000)::bigint) as "at",
        {'id': (hash(i, 1) % 40000)::bigint, 'country': ['DE', 'FR', 'NO', 'ES', 'US'][1 + (hash(i, 2) % 5)::int]} as customer,
        ['web', 'app', 'shop'][1 + (hash(i, 3) % 3)::int] as channel,
        hash(i, 4) % 7 = 0 as gift,
        case when hash(i, 5) % 4 > 0
            then timestamptz '2026-03-02 00:00:00+00' + to_seconds(i * 5 + (hash(i, 6) % 99999)::int) end as shipped,
        [{'sku': 'sku-' || hash(i, n) % 5000, 'quantity': (1 + hash(n, i) % 4)::bigint, 'price': (hash(i, n, 7) % 9999 / 100)::decimal(9, 2)}
            for n in range(1 + (hash(i, 8) % 4)::int)] as items
    from range($1) numbers(i)"""
FLAT_ORDERS = f"""
    select id, "at", customer.id as customer, channel, gift, shipped,
        list_sum([item.price * item.quantity for item in items])::decimal(12, 2) as total
    from ({ORDERS})"""

# `$input` stands for the path of the input file.
DUCKDB_QUERIES = {
    "load-json": """
        from read_json($input, columns = {id: text, "at": timestamptz, customer: 'struct(id bigint, country text)',
            channel: text, gift: boolean, shipped: timestamptz, items: 'struct(sku text, quantity bigint, price decimal(9, 2))[]'})""",
    "load-csv": """
        select *, "at"::date as day
        from read_csv($input, header = true, auto_detect = false, columns = {id: text, "at": timestamptz, customer: bigint,
            channel: text, gift: boolean, shipped: timestamptz, total: 'decimal(12, 2)'})""",
    "keep-nested": "from $input where not gift",
    "dedupe": 'from $input qualify row_number() over (partition by id order by "at") = 1',
    "per-hour": """
        select strftime("at"::timestamp, '%Y-%m-%dT%H') as hour, channel, count(*) as orders, max(shipped) as last
        from $input group by all""",
}

SPARK_NESTED_SCHEMA = """id string, at timestamp, customer struct<id: long, country: string>, channel string, gift boolean,
    shipped timestamp, items array<struct<sku: string, quantity: long, price: decimal(9, 2)>>"""
SPARK_FLAT_SCHEMA = "id string, at timestamp, customer long, channel string, gift boolean, shipped timestamp, total decimal(12, 2)"
SPARK_QUERIES = {
    "load-json": "select * from events",
    "load-csv": "select *, date(at) as day from events",
    "keep-nested": "select * from events where not gift",
    "dedupe": """
        select id, at, customer, channel, gift, shipped, items
        from (select *, row_number() over (partition by id order by at) as number from events) where number = 1""",
    "per-hour": """
        select date_format(at, "yyyy-MM-dd'T'HH") as hour, channel, count(*) as orders, max(shipped) as last
        from events group by all""",
}

if __name__ == "__main__":
    import duckdb

    count, path = sys.argv[1:]
    duckdb.execute("set timezone = 'UTC'; set enable_progress_bar = false")
    query = FLAT_ORDERS if path.endswith(".csv") else ORDERS
    duckdb.execute(f"copy ({query}) to '{path}'", [int(count)])
