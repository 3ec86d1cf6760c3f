"""The workloads in plain Python, in memory. Usage: plain.py WORKLOAD INPUT"""
import io
import json
import sys
from collections import Counter, defaultdict
from itertools import combinations


def word_count(lines):
    counts = Counter()
    for line in lines:
        counts.update(line.split())
    return (b"%s\t%d\n" % pair for pair in counts.items())


def json_lines(lines):
    cents = Counter()
    for order in map(json.loads, io.TextIOWrapper(lines, "utf-8")):
        cents[order["city"]] += int(order["cents"])
    return (b"%s\t%d\n" % (city.encode(), total) for city, total in cents.items())


def sessions(lines):
    import functions

    by_visitor, by_page = defaultdict(list), defaultdict(lambda: [0, 0, 0])
    for request in filter(None, map(functions.parse, io.TextIOWrapper(lines, "utf-8"))):
        by_visitor[request[0]].append(request[1:])
    for requests in by_visitor.values():
        for page, seconds, size in functions.sessions(requests):
            by_page[page] = [a + b for a, b in zip(by_page[page], (1, seconds, size))]
    return (b"%s\t%d\t%d\t%d\n" % (page.encode(), *sums) for page, sums in by_page.items())


def minhash(lines):
    import functions

    by_bucket = defaultdict(list)
    for document in map(json.loads, lines):
        for bucket in functions.buckets(document["text"]):
            by_bucket[bucket].append(document["id"])
    return {pair for ids in by_bucket.values() for pair in combinations(ids, 2)}


WORKLOADS = {"word-count": word_count, "sort": iter, "json-lines": json_lines, "sessions": sessions, "minhash": minhash}
rows = sorted(WORKLOADS[sys.argv[1]](open(sys.argv[2], "rb")))
if sys.argv[1] == "minhash":
    rows = [b"%d\t%d\n" % pair for pair in rows]
with open(sys.stdout.fileno(), "wb") as output:
    output.writelines(rows)
