// The import rules between the folders of the packages, and between the layers inside a folder.
// `npm run arch` checks them.
const test = '\\.test(-d)?\\.ts$';

const npm = (...names) => `(^|/)node_modules/(@types/)?(${names.join('|')})/`;
const builtins = (...names) => `^(node:)?(${names.join('|')})(/|$)`;
const node = builtins(
  'assert|async_hooks|buffer|child_process|crypto|dgram|dns|events|fs|http|https|module|net|os|path',
  'perf_hooks|process|querystring|readline|stream|string_decoder|timers|tls|tty|url|util|v8|vm',
  'worker_threads|zlib',
);

/** Matches the files of a folder in a package. */
const inPackage = (name, path) => `^packages/${name}/src/${path}`;
const records = inPackage('core', 'records/');
const formats = inPackage('core', 'formats/');
const dataset = inPackage('core', 'dataset/');
const protocol = inPackage('core', 'protocol/');
const io = inPackage('storage', 'io/');
const http = inPackage('storage', 'http/');
const hdfs = inPackage('storage', 'hdfs/');
const s3 = inPackage('storage', 's3/');
const metastore = inPackage('storage', 'metastore/');
const tables = inPackage('storage', 'tables/');
const host = inPackage('runtime', 'host/');
const bundle = inPackage('runtime', 'bundle/');
const driver = inPackage('runtime', 'driver/');
const local = inPackage('runtime', 'local/');
const cluster = inPackage('runtime', 'cluster/');
const simulator = inPackage('sim', 'simulator/');
const simEngine = inPackage('sim', 'engine/');
const check = inPackage('sim', 'check/');
const report = inPackage('sim', 'report/');
const hadoopBridge = inPackage('hadoop-bridge', '');
const cli = inPackage('cli', '');

/** What the engines have in common. */
const belowEngines = [records, formats, io, host, bundle, driver, node];

/** For each folder: what it may import besides its own files, and why no more. */
const FOLDERS = [
  [records, 'The record engine is pure, and has no dependencies.', []],
  [
    formats,
    'Formats are parsers without I/O, which are bundled with the job.',
    [
      records,
      builtins('fs', 'module', 'zlib'),
      npm('csv-parse', 'iconv-lite', 'hysnappy', 'pako', 'unbzip2-stream'),
      npm('hyparquet', 'hyparquet-compressors', 'hyparquet-writer', 'pbf'),
    ],
  ],
  [dataset, 'Datasets are pure, and compile to jobs.', [records, formats]],
  [protocol, 'The protocol is pure.', [records, npm('valibot')]],

  [io, 'File systems know nothing of jobs or engines.', [records, formats, node]],
  [http, 'The HTTP client knows no service.', [records, node, npm('https?-proxy-agent')]],
  [
    hdfs,
    'HDFS is a file system, and knows nothing of jobs or engines.',
    [records, io, http, node, npm('fast-xml-parser', 'koffi', 'valibot', 'webhdfs')],
  ],
  [
    s3,
    'S3 is a file system, and knows nothing of jobs or engines.',
    [
      records,
      io,
      http,
      node,
      npm('aws4fetch', 'fast-xml-parser', 'valibot'),
      npm('@aws-sdk/credential-provider-node', '@smithy/core'),
    ],
  ],
  [
    metastore,
    'The client of the metastore knows nothing of jobs or engines.',
    [records, formats, io, hdfs, node],
  ],
  [
    tables,
    'Table formats are metadata above the file systems, and know nothing of jobs or engines.',
    [records, formats, io, http, s3, metastore, node, npm('aws4fetch', 'valibot')],
  ],

  [
    host,
    'What runs beside a job ships with it, and never imports the bundler.',
    [records, formats, io, node, builtins('inspector', 'sqlite'), npm('seedrandom')],
  ],
  [
    bundle,
    'The bundler and the loader are independent of the engines.',
    [
      records,
      io,
      host,
      node,
      npm('es-module-lexer', 'esbuild', 'get-tsconfig', '@jridgewell/sourcemap-codec'),
      npm('acorn', 'eslint-scope', 'estree'),
    ],
  ],
  [
    driver,
    'The driver plans for all engines, and imports none.',
    [records, formats, io, tables, host, node],
  ],
  [local, 'Engines must not import each other.', [...belowEngines, tables]],
  [
    cluster,
    'The cluster runs tasks as the local engine does, and imports no other engine.',
    [
      records,
      protocol,
      io,
      http,
      host,
      bundle,
      driver,
      local,
      node,
      npm('pino', 'pino-pretty', 'valibot', 'ws'),
    ],
  ],

  [
    simulator,
    'The simulator runs the protocol, and loads no job.',
    [records, formats, protocol, `${host}instruments`, node, npm('fast-check')],
  ],
  [
    report,
    'Reports render traces and run nothing.',
    [records, protocol, simulator, node, npm('esbuild')],
  ],
  [
    check,
    'Properties are tested without a cluster, and without the simulator.',
    [...belowEngines, local, npm('get-tsconfig')],
  ],
  [
    simEngine,
    "The simulator's engine composes the simulator, the job loader, the properties and reports.",
    [...belowEngines, local, simulator, check, report, npm('valibot')],
  ],

  [
    hadoopBridge,
    'Engines must not import each other.',
    [...belowEngines, http, hdfs, s3, tables, npm('tar', 'valibot')],
  ],
];
const folderRules = FOLDERS.map(([path, reason, allowed]) => ({
  name: 'folder-imports',
  comment: reason,
  severity: 'error',
  from: { path, pathNot: test },
  to: { pathNot: [path, allowed].flat() },
}));

/** A package's `exports` name the entry points of its folders. */
const entryPointRules = [...FOLDERS.map(([path]) => path), cli, '^(examples|benchmarks)/'].map(
  (path) => ({
    name: 'only-entry-points',
    comment:
      'Import another folder as `@lisping/PACKAGE/FOLDER`, not by a path to one of its files.',
    severity: 'error',
    from: { path },
    to: {
      path: '^packages/[^/]+/src/',
      pathNot: path,
      dependencyTypes: ['local'],
      dependencyTypesNot: ['aliased-workspace'],
    },
  }),
);

/** The folders of the simulator, each with the other folders that it may import. */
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
  comment: `Within the simulator, ${folder}/ may import only: ${allowed.join(', ') || 'itself'}.`,
  severity: 'error',
  from: { path: `${simulator}${folder}/`, pathNot: test },
  to: {
    path: simulator,
    pathNot: `${simulator}(${[folder, ...allowed].join('|')})/`,
  },
}));

/** The stages of `dataset`, each with what else it may import there. */
const datasetStages = {
  api: ['logical/', 'compile\\.ts'],
  logical: [],
  warnings: ['logical/'],
  rules: ['logical/'],
  planner: ['logical/'],
  operators: ['logical/', 'planner/pass\\.ts', 'api/(context-)?types\\.ts'],
};
const datasetRules = Object.entries(datasetStages).map(([folder, allowed]) => ({
  name: `dataset-${folder}-stage`,
  comment: `Within dataset, ${folder}/ may import only: ${allowed.join(', ') || 'itself'}.`,
  severity: 'error',
  from: { path: `${dataset}${folder}/`, pathNot: test },
  to: {
    path: dataset,
    pathNot: `${dataset}(${[`${folder}/`, ...allowed].join('|')})`,
  },
}));

/**
 * The folders of `check` that only some others may import. The engine and the compared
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
    path: check,
    pathNot: [`${check}(${[`${folder}/`, ...importers].join('|')})`, test],
  },
  to: { path: `${check}${folder}/` },
}));

/** The layers of `io`, from the lowest. All other files lie below the first. */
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

/** The layers of `driver`, from the lowest. All other files lie below the first. */
const driverLayers = ['inputs/', 'output/', 'planning/', 'summary/', 'running/', 'index\\.ts'];

/** Forbids each layer of a folder to import a later one. */
const layerRules = (name, path, layers) =>
  layers.map((layer, index) => ({
    name: `${name}-layers`,
    comment: `Within ${name}, no lower layer may import ${layer}.`,
    severity: 'error',
    from: {
      path,
      pathNot: [`${path}(${layers.slice(index).join('|')})`, test],
    },
    to: { path: `${path}${layer}` },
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
    ...folderRules,
    ...entryPointRules,
    {
      name: 'plan-above-jobs',
      comment: 'A plan describes passes, and runs none. It does not import the record engine.',
      severity: 'error',
      from: { path: `${records}plan/`, pathNot: test },
      to: { path: `${records}task/` },
    },
    {
      name: 'tasks-without-plans',
      comment: 'A task knows only its own pass, and what it exchanges with the driver.',
      severity: 'error',
      from: { path: `${records}task/`, pathNot: test },
      to: { path: `${records}plan/` },
    },
    {
      name: 'formats-without-files',
      comment: 'The host does the I/O. Formats read only the code of a library.',
      severity: 'error',
      from: { path: formats, pathNot: [test, '/zstddec-text\\.ts$'] },
      to: { path: '^(node:)?fs$' },
    },
    ...datasetRules,
    ...layerRules('io', io, ioLayers),
    ...layerRules('driver', driver, driverLayers),
    {
      name: 'table-formats-behind-one-interface',
      comment:
        'Scans and commits use the interface in table.ts. Only the two files that open a table know the formats.',
      severity: 'error',
      from: {
        path: `${tables}(read|write|metadata)/`,
        pathNot: ['/(open|output)\\.ts$', test],
      },
      to: { path: `${tables}(delta|iceberg)/` },
    },
    {
      name: 'valibot-only-in-wire',
      comment: 'The state machines import only core, and do not know how messages are encoded.',
      severity: 'error',
      from: { path: protocol, pathNot: [`${protocol}(wire/|index\\.ts$)`, test] },
      to: { path: [npm('valibot'), `${protocol}wire/`] },
    },
    ...simRules,
    {
      name: 'fast-check-only-in-arbitraries',
      comment: 'fast-check is the version of the user, and is slow to load.',
      severity: 'error',
      from: { path: simulator, pathNot: [`${simulator}arbitraries[.]ts$`, test] },
      to: { path: 'node_modules/fast-check/' },
    },
    ...checkRules,
    {
      name: 'cli-layers',
      comment: 'Commands call handlers, which call the API and the renderers.',
      severity: 'error',
      from: { path: `${cli}(api|options|render|report)/` },
      to: { path: `${cli}(commands|handlers)/` },
    },
    {
      name: 'cli-api-without-flags',
      comment: 'The public functions do not depend on the command line.',
      severity: 'error',
      from: { path: `${cli}(api|options)/` },
      to: { path: `${cli}flags/` },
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
      comment: 'Only tests, tools and benchmarks may import what is in test/.',
      severity: 'error',
      from: { path: '^(packages/[^/]+/src|examples)/', pathNot: test },
      to: { path: '^test/' },
    },
  ],
  options: {
    doNotFollow: { path: ['node_modules', '(^|/)dist/'] },
    tsPreCompilationDeps: true,
    enhancedResolveOptions: { exportsFields: ['exports'], conditionNames: ['import', 'default'] },
  },
};
