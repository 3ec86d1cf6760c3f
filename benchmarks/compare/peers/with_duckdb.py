"""The workloads in DuckDB. Usage: with_duckdb.py THREADS WORKLOAD INPUT..."""
import sys

import duckdb

threads, workload, *inputs = sys.argv[1:]


def path(index):
    return inputs[index].replace("'", "''")


def table(index, delimiter, **columns):
    return f"read_csv('{path(index)}', columns={columns}, delim='{delimiter}', header=false, auto_detect=false)"


if workload == "word-count":
    words = f"select unnest(string_split(line, ' ')) as word from {table(0, ',', line='text')}"
    query = f"select word, count(*) from ({words}) where word <> '' group by word order by word"
elif workload == "group-by":
    rows = table(0, ",", id="text", number="integer")
    query = f"select id, max(number) from {rows} group by id order by id"
elif workload == "sort":
    rows = table(0, "\t", id="text", payload="text")
    query = f"select * from {rows} order by id"
elif workload in ("csv", "json-lines"):
    reader = "read_csv" if workload == "csv" else "read_json"
    query = f"select city, sum(cents) from {reader}('{path(0)}') group by city order by city"
else:
    users = table(0, "\t", id="text", name="text")
    orders = table(1, "\t", id="text", amount="text")
    query = f"select id, name, amount from {users} u join {orders} o using (id) order by id, amount"

connection = duckdb.connect(config={"threads": threads})
connection.execute("set enable_progress_bar = false")
connection.execute(f"copy ({query}) to '/dev/stdout' (header false, delimiter '\t', use_tmp_file false)")
