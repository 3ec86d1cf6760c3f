# The usual Hadoop Streaming mapper of a word count.
import sys

write = sys.stdout.write
for line in sys.stdin:
    for word in line.split():
        write(word + "\t1\n")
