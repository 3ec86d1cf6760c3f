"""The TPC-H queries in SQL, for DuckDB and Spark."""

QUERIES = {
    "tpch-1": """
        select l_returnflag, l_linestatus, sum(l_quantity), sum(l_extendedprice),
            sum(l_extendedprice * (1 - l_discount)), sum(l_extendedprice * (1 - l_discount) * (1 + l_tax)),
            avg(l_quantity), avg(l_extendedprice), avg(l_discount), count(*)
        from lineitem where l_shipdate <= date '1998-09-02'
        group by all order by l_returnflag, l_linestatus""",
    "tpch-3": """
        select o_orderkey, sum(l_extendedprice * (1 - l_discount)) as revenue, o_orderdate, o_shippriority
        from customer join orders on c_custkey = o_custkey join lineitem on o_orderkey = l_orderkey
        where c_mktsegment = 'BUILDING' and o_orderdate < date '1995-03-15' and l_shipdate > date '1995-03-15'
        group by all order by revenue desc, o_orderdate limit 10""",
    # The specification's text reads lineitem twice. This reads it once, as the other programs do.
    "tpch-18": """
        with large as (select l_orderkey, sum(l_quantity) as quantity from lineitem group by all having quantity > 300)
        select c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice, quantity
        from large join orders on l_orderkey = o_orderkey join customer on o_custkey = c_custkey
        order by o_totalprice desc, o_orderdate limit 100""",
}
