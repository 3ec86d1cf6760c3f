"""The workloads in plain Python, in memory. Usage: plain.py WORKLOAD INPUT..."""
import csv
import io
import json
import sys
from collections import Counter


def word_count(lines):
    counts = Counter()
    for line in lines:
        counts.update(line.split())
    return (b"%s\t%d\n" % pair for pair in counts.items())


def group_by(lines):
    largest = {}
    for line in lines:
        key, _, text = line.partition(b",")
        number = int(text)
        known = largest.get(key)
        if known is None or number > known:
            largest[key] = number
    return (b"%s\t%d\n" % pair for pair in largest.items())


def join(users, orders):
    names = dict(line[:-1].split(b"\t") for line in users)
    for line in orders:
        user, _, amount = line.partition(b"\t")
        if user in names:
            yield b"\t".join((user, names[user], amount))


def totals(orders):
    cents = Counter()
    for order in orders:
        cents[order["city"]] += int(order["cents"])
    return (b"%s\t%d\n" % (city.encode(), total) for city, total in cents.items())


WORKLOADS = {
    "word-count": word_count,
    "group-by": group_by,
    "sort": iter,
    "join": join,
    "csv": lambda file: totals(csv.DictReader(io.TextIOWrapper(file, "utf-8", newline=""))),
    "json-lines": lambda file: totals(map(json.loads, io.TextIOWrapper(file, "utf-8"))),
}
rows = WORKLOADS[sys.argv[1]](*(open(path, "rb") for path in sys.argv[2:]))
with open(sys.stdout.fileno(), "wb") as output:
    output.writelines(sorted(rows))
