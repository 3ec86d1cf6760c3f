// Turns web server logs into sessions, in a Parquet table that is partitioned by day.
import { lines, parquet, read, type RowOf } from 'lisping';

const TIMEOUT_MS = 30 * 60_000; // a longer pause ends a session

// The combined log format. The common format ends before the referrer and the user agent:
// 10.0.0.7 - ann [01/Mar/2026:09:00:00 +0100] "GET /cart HTTP/1.1" 200 512 "-" "Firefox"
const LOG_LINE =
  /^(\S+) \S+ .+? \[(\S+?):(\S+ [+-]\d{4})\] "\S+ (\S+) HTTP\S+" \d{3} (\d+|-)(?: ".*?" "(.*)")?$/;

const requests = read('logs', lines()).flatMap((line, { counter }) => {
  const [, host, date, clock, path, bytes, agent = null] = LOG_LINE.exec(line) ?? [];
  const time = new Date(`${date} ${clock}`); // such as "01/Mar/2026 09:00:00 +0100"
  if (host && path && !Number.isNaN(time.getTime()))
    return [{ host, agent, time, path, bytes: bytes === '-' ? 0 : Number(bytes) }];
  counter('malformed lines');
  return [];
});

const schema = {
  day: 'string',
  host: 'string',
  agent: 'string?',
  start: 'date',
  end: 'date',
  landing: 'string',
  requests: 'int',
  bytes: 'int',
} as const;

export default requests
  .groupBy('host', 'agent')
  .sortBy('time', 'path')
  .flatMapGroups(function* (visitor, rows) {
    let session: RowOf<typeof schema> | undefined;
    for (const { time, path, bytes } of rows) {
      if (!session || time.getTime() - session.end.getTime() > TIMEOUT_MS) {
        if (session) yield session;
        const day = time.toISOString().slice(0, 10);
        session = { day, ...visitor, start: time, end: time, landing: path, requests: 0, bytes: 0 };
      }
      session.end = time;
      session.requests++;
      session.bytes += bytes;
    }
    if (session) yield session;
  })
  .write(parquet({ schema }), { partitionBy: ['day'] });
