/**
 * Deliberate bugs in `primary/fetch-failures.ts` for the simulator to find. Each edit replaces its
 * `anchor` text.
 */
import type { Mutant } from '../engine/mutant.ts';

const file = 'core/src/protocol/primary/fetch-failures.ts';

export const mutants: readonly Mutant[] = [
  {
    name: 'fetch-failure-limit-too-high',
    description: 'The primary tolerates 20 times as many fetch failures from one source',
    seenIn: 'MAPREDUCE-4772',
    edits: [
      {
        file,
        anchor: 'const isAtLimit = failures >= fetchFailuresPerSource;',
        replacement: 'const isAtLimit = failures >= fetchFailuresPerSource * 20;',
      },
    ],
  },
  {
    name: 'restarts-are-free',
    description: 'A remedy for a failed fetch spends no budget, so a stalled job never ends',
    edits: [
      {
        file,
        anchor: 'recordRestarts(state, now, restarted);',
        replacement: '',
      },
    ],
  },
  {
    name: 'one-restart-only',
    description:
      'A task may be restarted only once, so a brief disruption of fetches fails the job',
    edits: [
      {
        file: 'core/src/protocol/primary/progress.ts',
        anchor: 'const RESTARTS_MAX = 8;',
        replacement: 'const RESTARTS_MAX = 1;',
      },
    ],
  },
  {
    name: 'reader-never-blamed',
    description: 'The source of a failed fetch is blamed even if the reader reaches no replica',
    edits: [
      {
        file,
        anchor: "if (isReaderAtFault) return { kind: 'move-reduce', avoid: witnesses };",
        replacement: '',
      },
    ],
  },
  {
    name: 'repeated-fetch-is-progress',
    description: 'A reduce that fetches the same segments again ends the stall of its job',
    edits: [
      {
        file: 'core/src/protocol/primary/shuffle-stall.ts',
        anchor: 'if (!advance(task.shuffle, now, position)) return;',
        replacement: 'if (position === 0) return;',
      },
    ],
  },
  {
    name: 'stuck-attempt-fails-job',
    description: 'A stuck attempt fails the job, although another attempt of its task is healthy',
    knownSurvivor: 'It needs a whole timeout without progress. A transcript covers it',
    edits: [{ file, anchor: 'if (!hasViableAttempt(live)) return', replacement: 'return' }],
  },
  {
    name: 'speculation-spends-restarts',
    description: 'Moving a speculative attempt spends the budget of its task',
    knownSurvivor: 'It needs a whole timeout without progress. A transcript covers it',
    edits: [{ file, anchor: 'isSpeculative(live) ? [] : [live.task]', replacement: '[live.task]' }],
  },
  {
    name: 'complete-shuffle-restores-nothing',
    description: 'A reduce keeps its spent restarts although an attempt has fetched every segment',
    knownSurvivor: 'It needs a faulty reader while uploads fail. A transcript covers it',
    edits: [
      {
        file: 'core/src/protocol/primary/shuffle-stall.ts',
        anchor: 'task.job.restarts.delete(task);',
        replacement: '',
      },
    ],
  },
  {
    name: 'silent-source-blamed',
    description: 'A source loses its outputs in a pause that is shorter than its lease',
    knownSurvivor: 'The maps only run again without need. A transcript covers it',
    edits: [
      {
        file,
        anchor: 'silence > SILENT_HEARTBEATS * timing.heartbeatInterval',
        replacement: 'false',
      },
    ],
  },
  {
    name: 'full-avoid-list-kept',
    description: 'A task that avoids every replica keeps returning to the faulty one',
    knownSurvivor:
      'It needs healthy replicas that stay busy for a whole timeout. A transcript covers it',
    edits: [
      {
        file: 'core/src/protocol/primary/avoid.ts',
        anchor: '[extended, suspects].find(leavesReplica) ?? suspects.slice(0, 1)',
        replacement: 'extended',
      },
    ],
  },
  {
    name: 'avoid-list-replaced',
    description: 'A task avoids only its latest suspects, and alternates between two replicas',
    knownSurvivor: 'The task usually finds a healthy replica by chance. A transcript covers it',
    edits: [
      {
        file: 'core/src/protocol/primary/avoid.ts',
        anchor: '[extended, suspects].find(',
        replacement: '[suspects].find(',
      },
    ],
  },
  {
    name: 'map-avoid-list-only-grows',
    description: 'Under a partition, the maps avoid most replicas of both groups',
    knownSurvivor: 'It needs a partition of a large cluster. A transcript covers it',
    edits: [
      {
        file: 'core/src/protocol/primary/avoid.ts',
        anchor: 'map.avoid = suspects;',
        replacement: 'avoidReplicas(state, map, suspects);',
      },
    ],
  },
  {
    name: 'healed-link-blames-reader',
    description: 'A reader is blamed for a link that its current attempt has used without failure',
    knownSurvivor:
      'The evidence usually expires before the restarts are spent. A transcript covers it',
    edits: [
      {
        file: 'core/src/protocol/primary/broken-links.ts',
        anchor: 'confirmed.length >= failedSourcesPerReporter',
        replacement: 'unreachable.length >= failedSourcesPerReporter',
      },
    ],
  },
  {
    name: 'broken-link-never-expires',
    description: 'A replica is blamed for links that were broken long ago',
    knownSurvivor: 'The reduce only moves without need. A transcript covers it',
    edits: [
      {
        file: 'core/src/protocol/primary/broken-links.ts',
        anchor: '-Infinity) < timing.shuffleTimeout;',
        replacement: '-Infinity) < Infinity;',
      },
    ],
  },
];
