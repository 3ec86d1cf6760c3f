"""The queries whose results DuckDB and Spark write as Parquet. As a script, it prints a digest of such output: etl.py DIRECTORY"""
import sys

REWRITES = {
    "add-column": """
        select l_orderkey, l_partkey, l_linenumber, l_quantity, l_extendedprice, l_tax, l_receiptdate, l_shipinstruct, l_comment,
            cast(l_extendedprice * l_tax as decimal(18, 4)) as tax
        from lineitem""",
    "lookup": """
        select o_orderkey, o_custkey, o_orderstatus, o_totalprice, o_orderdate, o_clerk, o_comment, c_name, c_acctbal
        from orders join customer on o_custkey = c_custkey""",
}

if __name__ == "__main__":
    import duckdb

    duckdb.execute("set enable_progress_bar = false")
    # The sum does not depend on the order of the rows.
    print(duckdb.sql(f"select count(*), sum(hash(rows::text)) from '{sys.argv[1]}/**/*.parquet' as rows").fetchall())
