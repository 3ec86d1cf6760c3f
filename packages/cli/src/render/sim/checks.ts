// Formats the checks in the summary of `lisping sim`. After a success it lists the checks about the
// job's result, and after a failure it lists any further violations. The rest are only counted.
import type { SimReply } from '@lisping/sim/engine';
import { mark, statusCounts, wrap } from '../terminal/layout.ts';
import type { Output } from '../terminal/output.ts';

type Check = SimReply['checks'][number];

/** The checks that matter to a job's author. The others are about the cluster protocol. */
const JOB_CHECKS: ReadonlySet<string> = new Set([
  'output-equals-oracle',
  'every-split-reduced-once',
  'nothing-committed-twice',
  'finished-in-time',
]);

/** Describes a check in one sentence. */
export function describeCheck({ title, detail }: Pick<Check, 'title' | 'detail'>): string {
  return detail === undefined ? title : `${title}: ${detail}`;
}

/**
 * Returns a line per listed check. `headline` is the failure that the summary shows below, which is
 * not repeated here.
 */
export function checkLines(
  reply: SimReply,
  listAll: boolean,
  headline: string,
  output: Output,
): string[] {
  // True for a violation that the headline covers. If two identical runs have diverged, that
  // explains every violation.
  const isHeadline = ({ ok, title }: Check): boolean => {
    if (ok) return false;
    if (reply.divergence !== undefined) return true;
    // The headline only counts the unfinished tasks. The check says what they were waiting for.
    if (reply.verdict === 'no-convergence') return false;
    return headline.startsWith(title) || title.endsWith(headline);
  };
  // A property with a warning appears among the warnings instead.
  const isAboutJob = ({ name }: Check): boolean =>
    JOB_CHECKS.has(name) ||
    reply.properties.some((property) => property.status === 'passed' && property.name === name);
  const isListed = (check: Check): boolean =>
    listAll || (check.ok ? reply.verdict === 'passed' && isAboutJob(check) : !isHeadline(check));
  return reply.checks.filter(isListed).map((check) => {
    const status = statusOf(check);
    // After many schedules, the checks are those of the reported one.
    const suffix = status === 'skipped' && reply.schedules > 1 ? ' (in one of the schedules)' : '';
    const text = wrap(
      (isHeadline(check) ? check.title : describeCheck(check)) + suffix,
      4,
      output.width,
    );
    return `  ${mark(status, output)} ${text}`;
  });
}

/** Returns the items of the "Checks" row. */
export function checkCounts({ checks }: SimReply, output: Output): string[] {
  return statusCounts(checks.map(statusOf), output);
}

export function statusOf({ ok, skipped }: Check): 'passed' | 'failed' | 'skipped' {
  if (skipped === true) return 'skipped';
  return ok ? 'passed' : 'failed';
}
