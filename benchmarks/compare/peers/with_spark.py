"""The workloads in PySpark. It runs the workload twice, to time a running session. Usage: with_spark.py WORKLOAD INPUT..."""
import time

began = time.time()

import os
import sys
from itertools import combinations
from pathlib import Path

from etl import REWRITES
from events import SPARK_FLAT_SCHEMA, SPARK_NESTED_SCHEMA, SPARK_QUERIES as EVENT_QUERIES
from pyspark.sql import SparkSession
from tpch import QUERIES

workload, *inputs = sys.argv[1:]
SCHEMAS = {
    "region": "r_regionkey long, r_name string, r_comment string",
    "nation": "n_nationkey long, n_name string, n_regionkey long, n_comment string",
    "supplier": """s_suppkey long, s_name string, s_address string, s_nationkey long, s_phone string,
        s_acctbal double, s_comment string""",
    "customer": """c_custkey long, c_name string, c_address string, c_nationkey long, c_phone string,
        c_acctbal double, c_mktsegment string, c_comment string""",
    "orders": """o_orderkey long, o_custkey long, o_orderstatus string, o_totalprice double, o_orderdate date,
        o_orderpriority string, o_clerk string, o_shippriority long, o_comment string""",
    "lineitem": """l_orderkey long, l_partkey long, l_suppkey long, l_linenumber long, l_quantity double,
        l_extendedprice double, l_discount double, l_tax double, l_returnflag string, l_linestatus string,
        l_shipdate date, l_commitdate date, l_receiptdate date, l_shipinstruct string, l_shipmode string,
        l_comment string""",
}


def frame(path):
    """Reads decimals as doubles, because Spark rounds the average of decimals to six places."""
    if path.endswith(".csv"):
        return spark.read.csv(path, SCHEMAS[Path(path).stem], header=True)
    data = spark.read.parquet(path)
    return data.withColumns({name: data[name].cast("double") for name, kind in data.dtypes if "decimal" in kind})


def tpch():
    for path in inputs:
        frame(path).createOrReplaceTempView(Path(path).stem)
    return spark.sql(QUERIES[workload]).collect()


def write_parquet(query):
    """Writes the result of a query as Parquet, and returns no rows to print."""
    spark.sql(query).write.parquet(f"{os.environ['OUT']}/table", mode="overwrite")
    return []


def rewrite():
    for path in inputs:
        spark.read.parquet(path).createOrReplaceTempView(Path(path).stem)
    return write_parquet(REWRITES[workload])


def events():
    # Spark's default type for times is INT96, which has no time zone, so its output would differ from the others'.
    spark.conf.set("spark.sql.parquet.outputTimestampType", "TIMESTAMP_MICROS")
    (path,) = inputs
    if path.endswith(".jsonl"):
        orders = spark.read.json(path, SPARK_NESTED_SCHEMA)
    elif path.endswith(".csv"):
        orders = spark.read.csv(path, SPARK_FLAT_SCHEMA, header=True)
    else:
        orders = spark.read.parquet(path)
    orders.createOrReplaceTempView("events")
    return write_parquet(EVENT_QUERIES[workload])


def sessions():
    import functions

    requests = spark.sparkContext.textFile(inputs[0]).map(functions.parse).filter(bool)
    found = requests.map(lambda request: (request[0], request[1:])).groupByKey().values().flatMap(functions.sessions)
    totals = found.map(lambda each: (each[0], (1, *each[1:]))).reduceByKey(lambda a, b: [x + y for x, y in zip(a, b)])
    return sorted((page, *sums) for page, sums in totals.collect())


def sessions_in_sql():
    from functions import LINE, TIMEOUT_SECONDS

    spark.read.text(inputs[0]).createOrReplaceTempView("log")
    host, stamp, page, size, agent = (f"regexp_extract(value, r'{LINE.pattern}', {group})" for group in range(1, 6))
    return spark.sql(f"""
        with requests as (
            select {host} as host, {agent} as agent, unix_seconds(timestamp({stamp})) as at_time, {page} as page, bigint({size}) as bytes
            from log where value rlike r'{LINE.pattern}'),
        gaps as (select *, at_time - lag(at_time) over (partition by host, agent order by at_time, page) as gap from requests),
        numbered as (
            select *, count_if(gap > {TIMEOUT_SECONDS}) over (partition by host, agent order by at_time, page) as number from gaps),
        sessions as (
            select min(struct(at_time, page)).page as page, max(at_time) - min(at_time) as seconds, sum(bytes) as bytes
            from numbered group by host, agent, number)
        select page, count(*), sum(seconds), sum(bytes) from sessions group by page order by page""").collect()


def minhash():
    import functions
    from pyspark.sql.functions import collect_list, explode, size, udf

    buckets = udf(functions.buckets, "array<string>", useArrow=True)
    pairs = udf(lambda ids: list(combinations(sorted(ids), 2)), "array<array<long>>")
    members = spark.read.json(inputs[0], "id long, text string").select("id", explode(buckets("text")).alias("bucket"))
    shared = members.groupBy("bucket").agg(collect_list("id").alias("ids")).where(size("ids") > 1)
    return sorted(pair for (pair,) in shared.select(explode(pairs("ids"))).distinct().collect())


local = {"spark.ui.enabled": "false", "spark.driver.host": "127.0.0.1", "spark.driver.bindAddress": "127.0.0.1"}
spark = SparkSession.builder.master("local[*]").config(map=local).getOrCreate()
spark.sparkContext.addPyFile(str(Path(__file__).with_name("functions.py")))
print(f"\nstart-up seconds: {time.time() - began:.3f}", file=sys.stderr)
run = {
    "sessions": sessions,
    "sessions-in-sql": sessions_in_sql,
    "minhash": minhash,
    **dict.fromkeys(QUERIES, tpch),
    **dict.fromkeys(REWRITES, rewrite),
    **dict.fromkeys(EVENT_QUERIES, events),
}[workload]
run()
began = time.time()
answer = run()
print(f"\nrepeat seconds: {time.time() - began:.3f}", file=sys.stderr)
for row in answer:
    print(*row, sep="\t")
