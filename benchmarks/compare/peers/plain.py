"""The workloads in plain Python, in memory. Usage: plain.py WORKLOAD INPUT"""
import io
import json
import sys
from collections import Counter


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


WORKLOADS = {"word-count": word_count, "sort": iter, "json-lines": json_lines}
rows = WORKLOADS[sys.argv[1]](open(sys.argv[2], "rb"))
with open(sys.stdout.fileno(), "wb") as output:
    output.writelines(sorted(rows))
