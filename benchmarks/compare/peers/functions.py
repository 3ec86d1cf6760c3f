"""The logic of jobs/sessions.ts and jobs/minhash.ts in Python, for all Python peers."""
import re
from datetime import datetime
from zlib import crc32

import numpy

TIMEOUT_SECONDS = 1800
LINE = re.compile(r'^(\S+) \[(\S+)\] "GET ([^ ?]+)\S* HTTP\S+" \d+ (\d+) "(.*)"$')


def parse(line):
    """Returns the visitor, the time, the page and the bytes of a request, or None."""
    match = LINE.match(line)
    if match is None:
        return None
    host, time, page, size, agent = match.groups()
    return f"{host} {agent}", int(datetime.fromisoformat(time).timestamp()), page, int(size)


def sessions(requests):
    """Takes the (time, page, bytes) of one visitor. Returns the (page, seconds, bytes) of each session."""
    found = []
    for time, page, size in sorted(requests):
        if not found or time - found[-1][2] > TIMEOUT_SECONDS:
            found.append([page, time, time, 0])
        found[-1][2] = time
        found[-1][3] += size
    return [(page, end - start, size) for page, start, end, size in found]


SHINGLE_WORDS, BANDS, ROWS = 3, 16, 8
FACTORS = numpy.array([crc32(b"%d" % n) | 1 for n in range(BANDS * ROWS)], numpy.uint32)


def buckets(text):
    """As in the library datasketch, NumPy does the inner loop."""
    words = text.encode().split(b" ")
    shingles = [crc32(b" ".join(words[at : at + SHINGLE_WORDS])) for at in range(len(words) - SHINGLE_WORDS + 1)]
    signature = numpy.outer(FACTORS, numpy.array(shingles, numpy.uint32)).min(axis=1)
    return [",".join(map(str, [band, *rows])) for band, rows in enumerate(signature.reshape(BANDS, ROWS).tolist())]
