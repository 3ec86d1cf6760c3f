"""The TPC-H queries in SQL, for DuckDB and Spark. As in jobs/tpch, each reads a table only once."""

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
    "tpch-5": """
        select n_name, sum(l_extendedprice * (1 - l_discount)) as revenue
        from customer join orders on c_custkey = o_custkey join lineitem on o_orderkey = l_orderkey
            join supplier on l_suppkey = s_suppkey and c_nationkey = s_nationkey
            join nation on s_nationkey = n_nationkey join region on n_regionkey = r_regionkey
        where r_name = 'ASIA' and o_orderdate >= date '1994-01-01' and o_orderdate < date '1995-01-01'
        group by all order by revenue desc""",
    "tpch-6": """
        select sum(l_extendedprice * l_discount) from lineitem
        where l_shipdate >= date '1994-01-01' and l_shipdate < date '1995-01-01'
            and l_discount between 0.05 and 0.07 and l_quantity < 24""",
    "tpch-13": """
        with placed as (select o_custkey, count(*) as n from orders where o_comment not like '%special%requests%' group by all)
        select coalesce(n, 0) as placed_orders, count(*) as customers from customer left join placed on c_custkey = o_custkey
        group by all order by customers desc, placed_orders desc""",
    "tpch-18": """
        with large as (select l_orderkey, sum(l_quantity) as quantity from lineitem group by all having quantity > 300)
        select c_name, c_custkey, o_orderkey, o_orderdate, o_totalprice, quantity
        from large join orders on l_orderkey = o_orderkey join customer on o_custkey = c_custkey
        order by o_totalprice desc, o_orderdate limit 100""",
    "tpch-21": """
        with marked as (select *, case when l_receiptdate > l_commitdate then l_suppkey end as late from lineitem),
        delayed as (
            select l_orderkey, min(late) as culprit, count(late) as items from marked
            group by l_orderkey having min(l_suppkey) <> max(l_suppkey) and min(late) = max(late))
        select s_name, sum(items) as waiting
        from delayed join orders on l_orderkey = o_orderkey join supplier on culprit = s_suppkey
            join nation on s_nationkey = n_nationkey
        where o_orderstatus = 'F' and n_name = 'SAUDI ARABIA'
        group by all order by waiting desc, s_name limit 100""",
}
