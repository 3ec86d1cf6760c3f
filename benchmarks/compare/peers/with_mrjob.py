"""The workloads in mrjob. Usage: with_mrjob.py WORKLOAD INPUT"""
import json
import sys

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


class Sort(MRJob):
    INTERNAL_PROTOCOL = OUTPUT_PROTOCOL = RawProtocol

    def mapper(self, _, line):
        yield line.split("\t")

    def reducer(self, key, payloads):
        for payload in payloads:
            yield key, payload


class JsonLines(WordCount):
    def mapper(self, _, line):
        order = json.loads(line)
        yield order["city"], order["cents"]


if __name__ == "__main__":
    JOBS = {"word-count": WordCount, "sort": Sort, "json-lines": JsonLines}
    JOBS[sys.argv.pop(1)].run()
