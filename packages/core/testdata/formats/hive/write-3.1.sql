-- Writes ancient-3.1.*, with the rows of `ancient` in write.py. Run it in Apache Hive 3.1.3, with
-- -Duser.timezone=America/New_York, and copy each table's file.
create table ancient (since date, seen timestamp, visits array<struct<`day`:date,`at`:timestamp>>);
load data local inpath 'ancient.txt' into table ancient;
create table ancient_avro stored as avro as select * from ancient;
create table ancient_orc stored as orc as select * from ancient;
create table ancient_parquet stored as parquet as select * from ancient;
