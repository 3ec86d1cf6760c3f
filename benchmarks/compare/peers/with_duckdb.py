"""The workloads in DuckDB. Usage: with_duckdb.py WORKLOAD INPUT..."""
import sys
from pathlib import Path

import duckdb
from tpch import QUERIES

workload, *inputs = sys.argv[1:]


def text(**columns):
    return f"read_csv('{inputs[0]}', columns={columns}, delim='\t', header=false, auto_detect=false)"


if workload == "word-count":
    words = f"select unnest(string_split(line, ' ')) as word from {text(line='text')}"
    query = f"select word, count(*) from ({words}) where word <> '' group by word order by word"
elif workload == "sort":
    query = f"select * from {text(id='text', payload='text')} order by id"
elif workload == "json-lines":
    query = f"select city, sum(cents) from read_json('{inputs[0]}') group by city order by city"
else:
    tables = ", ".join(f"{Path(path).stem} as (from '{path}')" for path in inputs)
    query = f"with {tables} from ({QUERIES[workload]})"

duckdb.execute("set enable_progress_bar = false")
duckdb.execute(f"copy ({query}) to '/dev/stdout' (header false, delimiter '\t', quote '', use_tmp_file false)")
