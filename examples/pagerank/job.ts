// PageRank (Brin and Page, 1998): the probability that a random surfer is on each page.
import { csv, desc, read } from 'lisping';

const DAMPING = 0.85; // the probability that the surfer follows a link
const TOLERANCE = 0.001; // the loop ends when no rank changes by more than this fraction

const schema = { from: 'string', to: 'string' } as const;
const links = read('links', csv({ header: true, schema })).distinct();

// One row per page, including the dangling pages, which have no links of their own.
const pages = links
  .flatMap(({ from, to }) => [
    { page: from, degree: 1 },
    { page: to, degree: 0 },
  ])
  .groupBy('page')
  .aggregate((a) => ({ degree: a.sum('degree') }));

export default pages
  .crossJoin(pages.aggregate((a) => ({ count: a.count() })))
  .map(([page, { count }]) => ({ ...page, rank: 1 / count, change: 1 }))
  .iterate(
    (ranks) => {
      const totals = ranks.aggregate((a) => ({
        count: a.count(),
        dangling: a.sum(({ degree, rank }) => (degree === 0 ? rank : 0)),
      }));
      const votes = links
        .join(ranks, 'from', 'page')
        .groupBy(([link]) => ({ page: link.to }))
        .aggregate((a) => ({ sum: a.sum(([, from]) => from.rank / from.degree) }));
      return ranks
        .leftJoin(votes, 'page', 'page')
        .crossJoin(totals)
        .map(([[old, vote], { count, dangling }]) => {
          // From a dangling page, the surfer jumps to any page, so the ranks keep a sum of 1.
          const rank = (1 - DAMPING) / count + DAMPING * ((vote?.sum ?? 0) + dangling / count);
          return { ...old, rank, change: Math.abs(rank - old.rank) / rank };
        });
    },
    { maxIterations: 200, changes: (_, next) => next.filter(({ change }) => change > TOLERANCE) },
  )
  .select('page', 'rank')
  .sortBy(desc('rank'));
