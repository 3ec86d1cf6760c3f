// The import rules between packages and between the layers inside them. `npm run arch` checks them.
const test = '\\.test(-d)?\\.ts$';

/** Restricts packages/<name> to its own files and the `allowed` patterns. */
const only = (name, reason, ...allowed) => ({
  name: `${name}-only`,
  comment: reason,
  severity: 'error',
  from: { path: `^packages/${name}/src/`, pathNot: test },
  to: { pathNot: [`^packages/${name}/src/`, ...allowed] },
});

// An import of another package resolves to its build output.
const built = (name) => `^packages/${name}/dist/index\\.`;
const core = '^packages/core/dist/(index|strings)\\.';
const protocol = '^packages/protocol/dist/(index|limits)\\.';
const sim = built('sim');
const io = '^packages/io/dist/(index|errors)\\.';
const driver = built('driver');
const formats =
  '^packages/formats/dist/(index|compression/decompress|fit/index|preview/(file-start|first-records|preview)|row-files|schema/partitions|tables/index)\\.';
const tables = built('tables');
const host = built('host');
/** What `sim` and `check` both use to control a job's code. */
const instruments = '^packages/host/dist/instruments\\.';
const bundle = '^packages/bundle/dist/(index|analysis/index|evaluate/index|load-analyzer)\\.';
const builtin =
  '^(node:)?(assert|async_hooks|buffer|child_process|crypto|dgram|dns|events|fs|http|https|module|net|os|path|perf_hooks|process|querystring|readline|stream|string_decoder|timers|tls|tty|url|util|v8|vm|worker_threads|zlib)(/|$)';
const npm = (...names) => `(^|/)node_modules/(@types/)?(${names.join('|')})/`;

/** The folders of packages/sim/src, each with the other folders that it may import. */
const base = ['kernel', 'faults'];
const belowRun = [...base, 'cluster', 'workload', 'oracle', 'checkers', 'trace'];
const simLayers = {
  kernel: [],
  faults: ['kernel'],
  machines: base,
  cluster: base,
  workload: [...base, 'cluster'],
  oracle: [...base, 'cluster', 'workload'],
  checkers: [...base, 'cluster', 'workload', 'oracle'],
  trace: [...base, 'cluster'],
  run: belowRun,
  search: [...belowRun, 'run'],
};
const simRules = Object.entries(simLayers).map(([folder, allowed]) => ({
  name: `sim-${folder}-layer`,
  comment: `Within sim, ${folder}/ may import only: ${allowed.join(', ') || 'itself'}.`,
  severity: 'error',
  from: { path: `^packages/sim/src/${folder}/`, pathNot: test },
  to: {
    path: '^packages/sim/src/',
    pathNot: `^packages/sim/src/(${[folder, ...allowed].join('|')})/`,
  },
}));

/** The stages of packages/dataset/src, each with what else it may import there. */
const datasetStages = {
  api: ['logical/', 'compile\\.ts'],
  logical: [],
  rules: ['logical/'],
  planner: ['logical/'],
  operators: ['logical/', 'planner/pass\\.ts', 'api/(context-)?types\\.ts'],
};
const datasetRules = Object.entries(datasetStages).map(([folder, allowed]) => ({
  name: `dataset-${folder}-stage`,
  comment: `Within dataset, ${folder}/ may import only: ${allowed.join(', ') || 'itself'}.`,
  severity: 'error',
  from: { path: `^packages/dataset/src/${folder}/`, pathNot: test },
  to: {
    path: '^packages/dataset/src/',
    pathNot: `^packages/dataset/src/(${[`${folder}/`, ...allowed].join('|')})`,
  },
}));

/**
 * The folders of packages/check/src that only some others may import. The engine and the compared
 * runs serve both kinds of program, and so depend on neither.
 */
const checkImporters = {
  audit: ['check-program\\.ts'],
  job: ['check-program\\.ts'],
  compare: ['audit/', 'job/'],
  engine: ['audit/', 'job/', 'compare/'],
};
const checkRules = Object.entries(checkImporters).map(([folder, importers]) => ({
  name: `check-${folder}-layer`,
  comment: `Within check, only these may import ${folder}/: ${importers.join(', ')}.`,
  severity: 'error',
  from: {
    path: '^packages/check/src/',
    pathNot: [`^packages/check/src/(${[`${folder}/`, ...importers].join('|')})`, test],
  },
  to: { path: `^packages/check/src/${folder}/` },
}));

/** The layers of packages/io/src, from the lowest. All other files lie below the first. */
const ioLayers = [
  'load-rules/',
  'table/',
  'local/',
  'commit/',
  'read-ahead/',
  'input/',
  'output/',
  '(memory|file-systems)\\.ts',
  'thread/',
  'index\\.ts',
];

/** The layers of packages/driver/src, from the lowest. All other files lie below the first. */
const driverLayers = ['inputs/', 'output/', 'planning/', 'summary/', 'running/', 'index\\.ts'];

/** Forbids each layer of packages/<name> to import a later one. */
const layerRules = (name, layers) =>
  layers.map((layer, index) => ({
    name: `${name}-layers`,
    comment: `Within ${name}, no lower layer may import ${layer}.`,
    severity: 'error',
    from: {
      path: `^packages/${name}/src/`,
      pathNot: [`^packages/${name}/src/(${layers.slice(index).join('|')})`, test],
    },
    to: { path: `^packages/${name}/src/${layer}` },
  }));

module.exports = {
  forbidden: [
    {
      name: 'no-cycles',
      comment: 'Import cycles are not allowed.',
      severity: 'error',
      from: {},
      to: { circular: true },
    },
    {
      name: 'no-unresolved',
      comment: 'Every import must resolve.',
      severity: 'error',
      from: {},
      to: { couldNotResolve: true },
    },
    only('core', 'The core is pure, and has no dependencies.'),
    {
      name: 'core-plan-above-jobs',
      comment: 'A plan describes passes, and runs none. It does not import the record engine.',
      severity: 'error',
      from: { path: '^packages/core/src/plan/', pathNot: test },
      to: { path: '^packages/core/src/task/' },
    },
    {
      name: 'core-tasks-without-plans',
      comment: 'A task knows only its own pass, and what it exchanges with the driver.',
      severity: 'error',
      from: { path: '^packages/core/src/task/', pathNot: test },
      to: { path: '^packages/core/src/plan/', pathNot: '/exchange\\.ts$' },
    },
    only(
      'formats',
      'Formats are pure parsers that are bundled with the job.',
      core,
      '^(node:)?(fs|module|zlib)$',
      npm('csv-parse', 'iconv-lite', 'hysnappy', 'pako', 'unbzip2-stream'),
      npm('hyparquet', 'hyparquet-compressors', 'hyparquet-writer', 'pbf'),
    ),
    {
      name: 'formats-without-files',
      comment: 'The host does the I/O. Formats read only the code of a library.',
      severity: 'error',
      from: { path: '^packages/formats/src/', pathNot: [test, '/zstddec-text\\.ts$'] },
      to: { path: '^(node:)?fs$' },
    },
    only('dataset', 'Datasets are pure, and compile to jobs.', core, formats),
    ...datasetRules,
    only(
      'host',
      'What runs beside a job ships with it, and never imports the bundler.',
      core,
      formats,
      io,
      builtin,
      '^(node:)?(inspector|sqlite)$',
      npm('seedrandom'),
    ),
    only(
      'bundle',
      'The bundler and the loader are independent of the engines.',
      core,
      host,
      io,
      builtin,
      npm('es-module-lexer', 'esbuild', 'get-tsconfig', '@jridgewell/sourcemap-codec'),
      npm('acorn', 'eslint-scope', 'estree'),
    ),
    only('io', 'File systems know nothing of jobs or engines.', core, builtin, formats),
    ...layerRules('io', ioLayers),
    ...layerRules('driver', driverLayers),
    only(
      'http',
      'The HTTP client knows no service.',
      core,
      builtin,
      npm('http-proxy-agent', 'https-proxy-agent'),
    ),
    only(
      'hdfs',
      'HDFS is a file system, and knows nothing of jobs or engines.',
      core,
      io,
      builtin,
      built('http'),
      npm('fast-xml-parser', 'koffi', 'valibot', 'webhdfs'),
    ),
    only(
      's3',
      'S3 is a file system, and knows nothing of jobs or engines.',
      core,
      io,
      builtin,
      npm('aws4fetch', 'fast-xml-parser', 'valibot'),
      npm('@aws-sdk/credential-provider-node', '@smithy/core'),
      built('http'),
    ),
    only(
      'metastore',
      'The client of the metastore knows nothing of jobs or engines.',
      core,
      formats,
      io,
      built('hdfs'),
      builtin,
    ),
    only(
      'tables',
      'Table formats are metadata above the file systems, and know nothing of jobs or engines.',
      core,
      formats,
      io,
      built('metastore'),
      built('s3'),
      built('http'),
      builtin,
      npm('aws4fetch', 'valibot'),
    ),
    {
      name: 'table-formats-behind-one-interface',
      comment:
        'Scans and commits use the interface in table.ts. Only the two files that open a table know the formats.',
      severity: 'error',
      from: {
        path: '^packages/tables/src/(read|write|metadata)/',
        pathNot: ['/(open|output)\\.ts$', test],
      },
      to: { path: '^packages/tables/src/(delta|iceberg)/' },
    },
    only(
      'driver',
      'The driver plans for all engines, and imports none.',
      formats,
      core,
      io,
      host,
      tables,
      builtin,
    ),
    only('protocol', 'The protocol is pure.', core, npm('valibot')),
    {
      name: 'valibot-only-in-wire',
      comment: 'The state machines import only core, and do not know how messages are encoded.',
      severity: 'error',
      from: { path: '^packages/protocol/src/', pathNot: ['/src/(wire/|index\\.ts$)', test] },
      to: { path: [npm('valibot'), '^packages/protocol/src/wire/'] },
    },
    {
      name: 'protocol-users',
      comment: 'Only the hosts of the protocol, and the packages that show its state, import it.',
      severity: 'error',
      from: {
        path: '^packages/',
        pathNot: '^packages/(protocol|sim|cluster|report|cli|test-support)/',
      },
      to: { path: '^packages/protocol/' },
    },
    only(
      'sim',
      'Engines must not import each other.',
      core,
      protocol,
      formats,
      instruments,
      builtin,
      npm('fast-check'),
    ),
    ...simRules,
    {
      name: 'fast-check-only-in-arbitraries',
      comment: 'fast-check is the version of the user, and is slow to load.',
      severity: 'error',
      from: { path: '^packages/sim/src/', pathNot: ['^packages/sim/src/arbitraries[.]ts$', test] },
      to: { path: 'node_modules/fast-check/' },
    },
    only(
      'runtime',
      'Engines must not import each other.',
      core,
      formats,
      host,
      '^packages/host/dist/stdout\\.',
      bundle,
      io,
      driver,
      tables,
      builtin,
    ),
    only(
      'hadoop-bridge',
      'Engines must not import each other.',
      core,
      formats,
      host,
      bundle,
      io,
      driver,
      '^packages/hdfs/dist/(index|task)\\.',
      built('s3'),
      built('http'),
      tables,
      builtin,
      npm('tar', 'valibot'),
    ),
    only(
      'cluster',
      'The cluster runs tasks with the runtime, and imports no other engine.',
      core,
      host,
      bundle,
      io,
      driver,
      protocol,
      '^packages/runtime/dist/(task/)?index\\.',
      builtin,
      built('http'),
      npm('pino', 'pino-pretty', 'valibot', 'ws'),
    ),
    only('report', 'Reports render traces and run nothing.', core, protocol, sim, builtin),
    only(
      'check',
      'Properties are tested without a cluster, and depend on neither sim nor sim-engine.',
      core,
      formats,
      host,
      bundle,
      io,
      driver,
      instruments,
      built('runtime'),
      builtin,
      npm('get-tsconfig'),
    ),
    ...checkRules,
    only(
      'sim-engine',
      "The simulator's engine composes the simulator, the job loader, the properties and reports.",
      core,
      host,
      bundle,
      formats,
      io,
      driver,
      sim,
      built('check'),
      built('runtime'),
      built('report'),
      builtin,
      npm('valibot'),
    ),
    {
      name: 'cli-layers',
      comment: 'Commands call handlers, which call the API and the renderers.',
      severity: 'error',
      from: { path: '^packages/cli/src/(api|render|report)/' },
      to: { path: '^packages/cli/src/(commands|handlers)/' },
    },
    {
      name: 'cli-api-without-flags',
      comment: 'The public functions do not depend on the command line.',
      severity: 'error',
      from: { path: '^packages/cli/src/api/' },
      to: { path: '^packages/cli/src/flags/' },
    },
    {
      name: 'no-imports-of-cli',
      comment: 'The cli package is the top layer.',
      severity: 'error',
      from: { path: '^packages/', pathNot: ['^packages/cli/', test] },
      to: { path: '^packages/cli/' },
    },
    {
      name: 'no-tests-in-sources',
      comment: 'Tests are not shipped.',
      severity: 'error',
      from: { pathNot: test },
      to: { path: test },
    },
    {
      name: 'no-test-support-in-sources',
      comment: 'Only tests, tools and benchmarks may import the private package test-support.',
      severity: 'error',
      from: { path: '^(packages/[^/]+/src|examples)/', pathNot: ['^packages/test-support/', test] },
      to: { path: '^packages/test-support/' },
    },
    {
      name: 'only-package-exports',
      comment: 'Import another package through its `exports`, not by a path into its sources.',
      severity: 'error',
      from: { path: '^(packages/[^/]+|examples|benchmarks)/' },
      to: { path: '^packages/[^/]+/src/', pathNot: '^$1/' },
    },
  ],
  options: {
    doNotFollow: { path: ['node_modules', '(^|/)dist/'] },
    exclude: { path: '^benchmarks/dist/' },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'default'] },
  },
};
