// Parses a web server's log, cuts each visitor's requests into sessions, and adds those up by their
// first page.
import { lines, read } from 'lisping/job';
import { asText } from './as-text.ts';

const TIMEOUT_SECONDS = 1800;
const LINE = /^(\S+) \[(\S+)\] "GET ([^ ?]+)\S* HTTP\S+" \d+ (\d+) "(.*)"$/;

function parse(line: string) {
  const [, host, time = '', page = '', bytes, agent] = LINE.exec(line) ?? [];
  if (host === undefined) return [];
  return [
    { visitor: `${host} ${agent}`, time: Date.parse(time) / 1000, page, bytes: Number(bytes) },
  ];
}

export default asText(
  read('log', lines())
    .flatMap(parse)
    .groupBy('visitor')
    .sortBy('time', 'page')
    .flatMapGroups(function* (_, requests) {
      let session: { page: string; start: number; end: number; bytes: number } | undefined;
      for (const { time, page, bytes } of requests) {
        if (session === undefined || time - session.end > TIMEOUT_SECONDS) {
          if (session) yield session;
          session = { page, start: time, end: time, bytes: 0 };
        }
        session.end = time;
        session.bytes += bytes;
      }
      if (session) yield session;
    })
    .groupBy('page')
    .aggregate((a) => ({
      sessions: a.count(),
      seconds: a.sum(({ start, end }) => end - start),
      bytes: a.sum('bytes'),
    }))
    .sortBy('page'),
);
