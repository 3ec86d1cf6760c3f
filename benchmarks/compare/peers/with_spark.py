"""The TPC-H queries in PySpark. Usage: with_spark.py rdd|dataframe QUERY TABLE..."""
import time

began = time.time()

import csv
import sys
from operator import add
from pathlib import Path

from pyspark.sql import SparkSession
from tpch import QUERIES

api, query, *inputs = sys.argv[1:]
paths = {Path(path).stem: path for path in inputs}
SCHEMAS = {
    "customer": """c_custkey long, c_name string, c_address string, c_nationkey long, c_phone string,
        c_acctbal double, c_mktsegment string, c_comment string""",
    "orders": """o_orderkey long, o_custkey long, o_orderstatus string, o_totalprice double, o_orderdate date,
        o_orderpriority string, o_clerk string, o_shippriority long, o_comment string""",
    "lineitem": """l_orderkey long, l_partkey long, l_suppkey long, l_linenumber long, l_quantity double,
        l_extendedprice double, l_discount double, l_tax double, l_returnflag string, l_linestatus string,
        l_shipdate date, l_commitdate date, l_receiptdate date, l_shipinstruct string, l_shipmode string,
        l_comment string""",
}


def frame(table):
    """Reads decimals as doubles, because Spark rounds the average of decimals to six places."""
    if paths[table].endswith(".csv"):
        return spark.read.csv(paths[table], SCHEMAS[table], header=True)
    data = spark.read.parquet(paths[table])
    return data.withColumns({name: data[name].cast("double") for name, kind in data.dtypes if "decimal" in kind})


def rdd(table, **types):
    """Returns tuples of the given columns. Dates are strings. RDDs have no Parquet reader of their own."""
    if paths[table].endswith(".parquet"):
        data = frame(table)
        return data.select([data[name].cast("string") if kind is str else name for name, kind in types.items()]).rdd
    header = SCHEMAS[table].split()[::2]
    columns = [(header.index(name), kind) for name, kind in types.items()]
    rows = spark.sparkContext.textFile(paths[table]).mapPartitions(csv.reader).filter(lambda row: row != header)
    return rows.map(lambda row: [kind(row[index]) for index, kind in columns])


def tpch_1():
    def measures(item):
        _, flag, status, quantity, price, discount, tax = item
        discounted = price * (1 - discount)
        return (flag, status), (quantity, price, discounted, discounted * (1 + tax), discount, 1)

    numbers = dict.fromkeys(["l_quantity", "l_extendedprice", "l_discount", "l_tax"], float)
    items = rdd("lineitem", l_shipdate=str, l_returnflag=str, l_linestatus=str, **numbers)
    pairs = items.filter(lambda item: item[0] <= "1998-09-02").map(measures)
    for key, (*sums, discount, count) in sorted(pairs.reduceByKey(lambda a, b: tuple(map(add, a, b))).collect()):
        yield *key, *sums, sums[0] / count, sums[1] / count, discount / count, count


def tpch_3():
    segment = rdd("customer", c_custkey=int, c_mktsegment=str).filter(lambda c: c[1] == "BUILDING").map(tuple)
    orders = rdd("orders", o_custkey=int, o_orderkey=int, o_orderdate=str, o_shippriority=int)
    ordered = orders.filter(lambda o: o[2] < "1995-03-15").map(lambda o: (o[0], o[1:])).join(segment)
    items = rdd("lineitem", l_orderkey=int, l_extendedprice=float, l_discount=float, l_shipdate=str)
    revenues = items.filter(lambda i: i[3] > "1995-03-15").map(lambda i: (i[0], i[1] * (1 - i[2]))).reduceByKey(add)
    joined = revenues.join(ordered.values().map(lambda pair: (pair[0][0], pair[0][1:])))
    return joined.map(lambda j: (j[0], j[1][0], *j[1][1])).takeOrdered(10, lambda row: (-row[1], row[2]))


def tpch_18():
    large = rdd("lineitem", l_orderkey=int, l_quantity=float).reduceByKey(add).filter(lambda pair: pair[1] > 300)
    orders = rdd("orders", o_custkey=int, o_orderkey=int, o_orderdate=str, o_totalprice=float)
    ordered = orders.keyBy(lambda o: o[1]).join(large).values().map(lambda pair: (pair[0][0], (*pair[0], pair[1])))
    joined = rdd("customer", c_custkey=int, c_name=str).join(ordered).values()
    return joined.map(lambda pair: (pair[0], *pair[1])).takeOrdered(100, lambda row: (-row[4], row[3]))


local = {"spark.ui.enabled": "false", "spark.driver.host": "127.0.0.1", "spark.driver.bindAddress": "127.0.0.1"}
spark = SparkSession.builder.master("local[*]").config(map=local).getOrCreate()
print(f"\nstart-up seconds: {time.time() - began:.3f}", file=sys.stderr)
if api == "rdd":
    answer = {"tpch-1": tpch_1, "tpch-3": tpch_3, "tpch-18": tpch_18}[query]()
else:
    for table in paths:
        frame(table).createOrReplaceTempView(table)
    answer = spark.sql(QUERIES[query]).collect()
for row in answer:
    print(*row, sep="\t")
