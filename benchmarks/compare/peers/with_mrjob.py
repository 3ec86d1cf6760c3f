"""The workloads in mrjob. Usage: WORKLOAD=NAME with_mrjob.py INPUT..."""
import csv
import json
import os

from mrjob.compat import jobconf_from_env
from mrjob.job import MRJob
from mrjob.protocol import RawProtocol


class WordCount(MRJob):
    OUTPUT_PROTOCOL = RawProtocol

    def mapper(self, _, line):
        for word in line.split():
            yield word, 1

    def combiner(self, word, counts):
        yield word, sum(counts)

    def reducer(self, word, counts):
        yield word, str(sum(counts))


class GroupBy(MRJob):
    OUTPUT_PROTOCOL = RawProtocol

    def mapper(self, _, line):
        key, number = line.split(",")
        yield key, int(number)

    def combiner(self, key, numbers):
        yield key, max(numbers)

    def reducer(self, key, numbers):
        yield key, str(max(numbers))


class Sort(MRJob):
    INTERNAL_PROTOCOL = OUTPUT_PROTOCOL = RawProtocol

    def mapper(self, _, line):
        yield line.split("\t")

    def reducer(self, key, payloads):
        for payload in payloads:
            yield key, payload


class Join(MRJob):
    INTERNAL_PROTOCOL = OUTPUT_PROTOCOL = RawProtocol
    SORT_VALUES = True

    def mapper_init(self):
        self.tag = "0" if jobconf_from_env("mapreduce.map.input.file").endswith("users") else "1"

    def mapper(self, _, line):
        user, value = line.split("\t")
        yield user, self.tag + value

    def reducer(self, user, values):
        name = None
        for value in values:
            if value[0] == "0":
                name = value[1:]
            elif name is not None:
                yield user, f"{name}\t{value[1:]}"


class Csv(WordCount):
    def mapper(self, _, line):
        fields = next(csv.reader([line]))
        if fields[0] != "id":
            yield fields[3], int(fields[6])


class JsonLines(WordCount):
    def mapper(self, _, line):
        order = json.loads(line)
        yield order["city"], order["cents"]


if __name__ == "__main__":
    JOBS = {
        "word-count": WordCount,
        "group-by": GroupBy,
        "sort": Sort,
        "join": Join,
        "csv": Csv,
        "json-lines": JsonLines,
    }
    JOBS[os.environ["WORKLOAD"]].run()
