"""The workloads in DuckDB. Usage: with_duckdb.py WORKLOAD INPUT..."""
import os
import sys
from pathlib import Path

import duckdb
from etl import REWRITES
from events import DUCKDB_QUERIES as EVENT_QUERIES
from tpch import QUERIES

workload, *inputs = sys.argv[1:]


def text(**columns):
    return f"read_csv('{inputs[0]}', columns={columns}, delim='\t', quote='', header=false, auto_detect=false)"


def define(name, function, parameter, result):
    """Registers a Python function. With Arrow, DuckDB calls Python once for each batch of rows."""
    import pyarrow

    arrow_type = duckdb.sql(f"select null::{result}").to_arrow_table().schema[0].type
    on_batch = lambda batch: pyarrow.array([function(value) for value in batch.to_pylist()], arrow_type)
    types = [duckdb.sqltype(parameter)], duckdb.sqltype(result)
    duckdb.create_function(name, on_batch, *types, type="arrow", null_handling="special")


BY_PAGE = "select page, count(*), sum(seconds), sum(bytes) from sessions group by page order by page"

if workload == "sessions":
    from functions import parse, sessions

    define("parse", parse, "text", "struct(visitor text, at_time bigint, page text, bytes bigint)")
    as_sessions = lambda requests: sessions(tuple(each.values()) for each in requests)
    define("sessions", as_sessions, "struct(at_time bigint, page text, bytes bigint)[]", "struct(page text, seconds bigint, bytes bigint)[]")
    query = f"""
        with requests as materialized (select unnest(parse(line)) from {text(line='text')}),
        visitors as (select list(struct_pack(at_time, page, bytes)) as own from requests where visitor is not null group by visitor),
        sessions as (select unnest(sessions(own), recursive := true) from visitors)
        {BY_PAGE}"""
elif workload == "sessions-in-sql":
    from functions import LINE, TIMEOUT_SECONDS

    query = f"""
        with fields as (
            select unnest(regexp_extract(line, '{LINE.pattern}', ['host', 'stamp', 'page', 'bytes', 'agent'])) from {text(line='text')}),
        requests as (select *, epoch(stamp::timestamp)::bigint as at_time from fields where host <> ''),
        gaps as (select *, at_time - lag(at_time) over (partition by host, agent order by at_time, page) as gap from requests),
        numbered as (
            select *, count(*) filter (gap > {TIMEOUT_SECONDS}) over (partition by host, agent order by at_time, page) as number from gaps),
        sessions as (
            select min((at_time, page))[2] as page, max(at_time) - min(at_time) as seconds, sum(bytes::bigint) as bytes
            from numbered group by host, agent, number)
        {BY_PAGE}"""
elif workload == "minhash":
    from functions import buckets

    define("buckets", buckets, "text", "text[]")
    query = f"""
        with members as materialized (select id, unnest(buckets(text)) as bucket from read_json('{inputs[0]}'))
        select distinct a.id, b.id from members a join members b on a.bucket = b.bucket and a.id < b.id order by all"""
elif workload == "word-count":
    words = f"select unnest(string_split(line, ' ')) as word from {text(line='text')}"
    query = f"select word, count(*) from ({words}) where word <> '' group by word order by word"
elif workload == "sort":
    query = f"select * from {text(id='text', payload='text')} order by id"
elif workload == "json-lines":
    query = f"select city, sum(cents) from read_json('{inputs[0]}') group by city order by city"
elif workload in EVENT_QUERIES:
    query = EVENT_QUERIES[workload].replace("$input", f"'{inputs[0]}'")
else:
    tables = ", ".join(f"{Path(path).stem} as (from '{path}')" for path in inputs)
    query = f"with {tables} from ({(QUERIES | REWRITES)[workload]})"

duckdb.execute("set enable_progress_bar = false")
if workload in REWRITES or workload in EVENT_QUERIES:
    duckdb.execute(f"copy ({query}) to '{os.environ['OUT']}/table.parquet'")
else:
    duckdb.execute(f"copy ({query}) to '/dev/stdout' (header false, delimiter '\t', quote '', use_tmp_file false)")
