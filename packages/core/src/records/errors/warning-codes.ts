// Every warning that Lisping reports, with its severity, summary and default hint.
// `npm run docs` lists them in docs/reference/errors.md.

/** All warning codes, each with its severity, summary and default hint. */
export const WARNINGS = {
  LISPING_W_ALL_REJECTED: {
    severity: 'stop',
    summary: 'Every row, or every record of one file, was rejected or skipped',
    hint: 'Correct the input, or the schema or the function that rejects it. `lisping head PROGRAM` shows the reasons of the rejected rows. If this may happen, pass `{ maxRejected: 1 }` to tryRead() or tryMap().',
  },
  LISPING_W_ALREADY_COMMITTED: {
    severity: 'stop',
    summary:
      'An interrupted run has already changed the table, and this run differs from it in its input or its program',
    hint: 'If this run is a retry, the table already has its change. To make a further change, remove from the input what the interrupted run has applied, and pass `--no-resume`.',
  },
  LISPING_W_APPEND_EXPIRED: {
    severity: 'stop',
    summary:
      'A Delta Lake table lets the names of appends expire, so a repeated append could add its rows twice',
    hint: 'Check that the table lacks these rows. A load with `--overwrite-partitions`, or a merge() with `--update`, needs no name and is safe to repeat.',
  },
  LISPING_W_APPEND_SKIPPED: {
    severity: 'stop',
    summary:
      'An append would be skipped, since a run with other input or other rows has already used its name',
    hint: 'Pass only the files that the table lacks, with a new name for `--append`. A new name loads every file of the input again, so the rows of an old file would be there twice. If this is a retry, and only some of its files have been archived, the table lacks nothing. To correct rows that are loaded, replace their partition with `--overwrite-partitions`, or use `--update`.',
  },
  LISPING_W_ARCHITECTURE: {
    severity: 'note',
    summary: 'Tasks ran on another processor architecture than this command',
    hint: 'The last digits of Math.sin(), Math.exp() and similar functions can differ from a local run. To compare the bytes of two runs, use one architecture for both.',
  },
  LISPING_W_BLANK_ROW: {
    severity: 'doubt',
    summary: 'A blank line in a CSV file with one column was skipped',
    hint: 'If it is a missing value, write it as "", or read the file with lines(). Otherwise remove the line.',
  },
  LISPING_W_CALENDAR: {
    severity: 'doubt',
    summary: 'An old day or time depends on the calendar, in which Hive 3.1 differs from Hive 2',
    hint: 'Check which program wrote the input, or will read the output. With Hive 3.1, exchange such values as strings.',
  },
  LISPING_W_CHANGE_FEED: {
    severity: 'stop',
    summary:
      "An update would make a Delta Lake table's change data feed show unchanged rows as deleted and inserted",
    hint: "Lisping writes no change data files. Check that the feed's readers accept a deletion and an insertion for every row of a rewritten file. Otherwise, make this change with Spark.",
  },
  LISPING_W_CLUSTER_MISMATCH: {
    severity: 'doubt',
    summary: 'The Hadoop configuration may belong to another cluster',
    hint: 'Check that the NameNode and the ResourceManager belong to the same cluster.',
  },
  LISPING_W_COLUMN_OVERRIDDEN: {
    severity: 'stop',
    summary:
      "A run would replace a file, and lose the value of a column that the file's directory overrides",
    hint: "To keep both values, rename the column in the file. If the file's value is the right one, move its row to the directory of that value.",
  },
  LISPING_W_DECIMAL_EQUALITY: {
    severity: 'stop',
    isCertain: true,
    summary: 'A Decimal, a Date or a sum is tested with === or !==, which do not compare its value',
    hint: 'Use compare(), as in `a.compare(b) === 0`. For Dates, write `a.getTime() === b.getTime()`. If they may be null, test for that first. If you do mean the same object, use Object.is(a, b).',
  },
  LISPING_W_DECORATOR_METADATA: {
    severity: 'stop',
    isCertain: true,
    summary: 'A library reads the type metadata of decorators, which the bundler does not emit',
    hint: 'Compile the files that have these decorators with `tsc`, and import the result.',
  },
  LISPING_W_DELIMITER: {
    severity: 'doubt',
    summary: 'A CSV file seems to have another delimiter',
    hint: 'Set `delimiter` in csv().',
  },
  LISPING_W_DESKTOP_FILE: {
    severity: 'note',
    summary:
      "An input directory has a desktop's file or an editor's backup, such as desktop.ini or a.csv~, which was skipped",
    hint: 'If the file holds data, name it with `--input`, or rename it.',
  },
  LISPING_W_DUPLICATE_INPUT: {
    severity: 'note',
    summary: 'The paths of an input reach a file twice, and it was read once',
    hint: 'Remove the link or the path, or narrow --input. To get its rows twice, take the union() of two inputs.',
  },
  LISPING_W_EMPTY_INPUT: {
    severity: 'stop',
    summary:
      'An input has no files or only files of 0 bytes, or a run would replace rows although an input has no records',
    hint: 'Check that the export has finished and has succeeded, and check the --input paths.',
  },
  LISPING_W_EMPTY_OUTPUT: {
    severity: 'doubt',
    summary: 'The program wrote no output',
    hint: 'If the input has no records, check the --input paths, unless it is really empty, as on a quiet day. Otherwise, find the filter or join that drops every row: the summary of a run counts the rows of each step.',
  },
  LISPING_W_ENCODING: {
    severity: 'stop',
    summary: 'Bytes that are invalid in the encoding of the input were replaced by U+FFFD',
    hint: "Different texts may now be equal. Set the option `encoding` of the input's format to the encoding of the file.",
  },
  LISPING_W_ENVIRONMENT: {
    severity: 'doubt',
    summary: 'The job read an environment variable that was not passed',
    hint: 'Pass it with `--env NAME=VALUE`.',
  },
  LISPING_W_EXPECTATION_SKIPPED: {
    severity: 'note',
    summary: 'A test read a part of the input, on which no expectation or lookup can fail',
    hint: 'A run on the whole input tests them. To test them here, pass `--sample all`, or a smaller input.',
  },
  LISPING_W_EXPECTATION_UNUSED: {
    severity: 'doubt',
    summary: 'No output uses the result of an expectation, so it is not tested',
    hint: 'Continue with the result, as in `const checked = sales.expect(…)`, and write `checked` in place of `sales`. If the expectation is for another program, move it to that program.',
  },
  LISPING_W_FOOTER_ROW: {
    severity: 'stop',
    summary: '`footerLines` skips a line that looks like a row',
    hint: 'Check the number in `footerLines`. If only some files have a footer, set `footerLines: 0`, and drop the totals with filter(). Or read those files as an input of their own.',
  },
  LISPING_W_GROUP_MEMORY: {
    severity: 'note',
    summary: 'reduce() holds all values of a key in memory',
    hint: 'Read the values in one loop, and keep only what the result needs.',
  },
  LISPING_W_HEADER_MISMATCH: {
    severity: 'doubt',
    summary: 'The CSV files of one input have different columns',
    hint: 'Correct the header, or list the columns that files may lack in `optional` of csv().',
  },
  LISPING_W_HEADER_ROW: {
    severity: 'doubt',
    summary: 'The header of a CSV file was read as a row',
    hint: 'If files were concatenated, pass the original files to --input.',
  },
  LISPING_W_IMPORT_ENCODING: {
    severity: 'stop',
    isCertain: true,
    summary: 'The code or data of the job file, or of a file that it imports, is not UTF-8',
    hint: 'Convert the file, as with `iconv -f WINDOWS-1252 -t UTF-8`.',
  },
  LISPING_W_INPUT_SKIPPED: {
    severity: 'stop',
    summary: 'An input lacks the partition that a filter asks for',
    hint: 'Check that the partition has arrived, and that the filter spells its value as the input does.',
  },
  LISPING_W_INTERMEDIATE_ORDER: {
    severity: 'doubt',
    summary:
      "The order of values changes the pairs between two jobs, but not the pipeline's output on the tested records",
    hint: 'Other data could expose the difference. To remove it, sort a list before you emit it, break ties, and add fractions with exactSum.',
  },
  LISPING_W_INVALID_FIELD: {
    severity: 'stop',
    summary: "A field of Hive's text does not fit the schema, in a file that is read by its path",
    hint: 'Give the schema the columns and types of the table, or read it as table://DATABASE.NAME, which checks them. If the schema is right, the file has invalid values, which Hive reads as null or rounds.',
  },
  LISPING_W_JOIN_KEY_TYPES: {
    severity: 'stop',
    summary:
      'One side of a join has keys of a type that the other side never has, so they match nothing',
    hint: 'Give both columns the same type in their schemas, or convert one key in a function, as in `(row) => String(row.id)`. For a time, use day(), datetime() or timestamp().',
  },
  LISPING_W_LOCALE: {
    severity: 'doubt',
    summary: 'The job ran in another locale or time zone than on a cluster',
    hint: 'Start Node with LC_ALL=en_US.UTF-8 and TZ=UTC.',
  },
  LISPING_W_LOGS_INCOMPLETE: {
    severity: 'note',
    summary: 'Some of what the tasks printed could not be shown',
    hint: 'Check that the replicas are running, or select one task with --task.',
  },
  LISPING_W_MALFORMED_RECORD: {
    severity: 'doubt',
    summary: 'Malformed records were skipped',
    hint: "Check that the count is plausible. Remove `malformed: 'skip'` to stop at the first one.",
  },
  LISPING_W_MEMBER_REPLACED: {
    severity: 'stop',
    summary:
      'A load of some partitions would delete the rows of a member of outputs() that has no partitions',
    hint: 'To keep the rows of earlier loads, partition that member too. To replace it in every load, name it with `--overwrite-partitions MEMBER`.',
  },
  LISPING_W_MISSING_COLUMN: {
    severity: 'doubt',
    summary: 'A file or a row lacks a column that the job reads, or that allows null',
    hint: "Check the column's name. If files may lack it, list it in the format's `optional`.",
  },
  LISPING_W_MISSING_DIRECTORY: {
    severity: 'stop',
    summary: 'The metastore names a partition whose directory does not exist',
    hint: 'If a load of the table was interrupted, run it again. If the files were moved, correct the partition with `ALTER TABLE … SET LOCATION`. If it is meant to be empty, create the directory.',
  },
  LISPING_W_MIXED_INPUT: {
    severity: 'stop',
    summary:
      'A directory has a file with the name of the input and other files, so it may be one input or several',
    hint: 'Bind the file or the whole directory by name, with `--input NAME=PATH`.',
  },
  LISPING_W_MULTILINE_RECORD: {
    severity: 'doubt',
    summary: 'A CSV record spans lines, so a stray quote may have merged rows',
    hint: 'If quotes are part of the data, set `quote: false`. If fields do contain line breaks, set `quotedNewlines: true`.',
  },
  LISPING_W_NODE_VERSION: {
    severity: 'doubt',
    summary: 'Tasks ran on another major version of Node than this command',
    hint: 'Error messages, dates and Intl differ between versions, so the output can differ from a local run. Run and test the job on the version that the tasks use. On Hadoop, `--ship-node` gives them yours.',
  },
  LISPING_W_NOT_MINIMIZED: {
    severity: 'note',
    summary: 'An error ended the minimization of a failure',
    hint: 'The failure and its replay command are still valid. Pass `--no-shrink` to skip this step.',
  },
  LISPING_W_NO_CHECKPOINT: {
    severity: 'note',
    summary: 'A Delta Lake table lacks a recent checkpoint',
    hint: 'The rows are complete, but each reader must replay the commits since the last checkpoint. The next run that writes to the table tries to add one.',
  },
  LISPING_W_NO_COUNTERS: {
    severity: 'stop',
    summary: 'Hadoop left no counters of a pass, so lost records and warnings would go unnoticed',
    hint: "Lisping reads the counters from the job's history file, in its staging directory. If this happens again, check that the nodes do not mark `mapreduce.jobhistory.jhist.format` or `mapreduce.task.files.preserve.filepattern` as final.",
  },
  LISPING_W_NO_GUARDS: {
    severity: 'note',
    summary: 'An imported program has no guards, so `lisping run` may stop what its check passes',
    hint: "Add `guards()` from 'lisping/vite' to the `plugins` of vitest.config.ts, or start Node with `--import lisping/register`.",
  },
  LISPING_W_NULL_AS_ZERO: {
    severity: 'stop',
    isCertain: true,
    summary: 'A null passes `<`, `<=`, `>` or `>=` as 0, or is taken for 0 in `-`, `*` or `/`',
    hint: 'Test for null first, remove such rows with dropNulls(), or give a value with `??`, as in `row.price ?? 0`.',
  },
  LISPING_W_OPERAND_TYPES: {
    severity: 'stop',
    isCertain: true,
    summary:
      'A number is compared with a text that spells it, or the text of a time is used as a number',
    hint: 'Convert one side with Number(), BigInt() or String(). A parameter is always text. If the types are meant to count, use Object.is(a, b).',
  },
  LISPING_W_OUTPUT_ESCAPED: {
    severity: 'stop',
    summary: 'A tab or line break in the output cannot be written so that it can be read back',
    hint: "Set `output: json()`, which keeps any text. For a table, emit the fields as an array and set `output: csv({ delimiter: '\\t' })`. If all keys and values are strings, you can set `output: text()`, which escapes backslashes too.",
  },
  LISPING_W_OUTPUT_IN_INPUT: {
    severity: 'stop',
    summary: 'An input path or pattern also matches the output, so a later run would read it',
    hint: 'Choose an --output outside the input, or narrow the pattern. If the run is meant to read its output, pass that directory as a path of its own.',
  },
  LISPING_W_OUTSIDE_TABLE: {
    severity: 'stop',
    summary: "A table's metadata names a file outside the table's directory",
    hint: 'Check who has written the table, since its metadata can list any file that you may read. A shallow clone, a table with imported files and a Hive partition with a location of its own do this on purpose.',
  },
  LISPING_W_PROPERTY: {
    severity: 'doubt',
    summary: 'A property of the job may not hold',
    hint: 'Run `lisping check` to see the records, and decide whether the behavior is intended.',
  },
  LISPING_W_REDUCES_IGNORED: {
    severity: 'note',
    summary: 'The job sets its own number of reduce tasks',
    hint: 'Remove --reduces, or remove `reduces` from the job if its output does not depend on it.',
  },
  LISPING_W_REJECTED_UNUSED: {
    severity: 'stop',
    summary: 'Rows were rejected, and no output has them',
    hint: 'Write them too, as in `outputs({ rows, rejected })`, or accept a share of them with `maxRejected`. If no row should be rejected, use read() or map(), which fail instead.',
  },
  LISPING_W_SHARED_STATE: {
    severity: 'doubt',
    summary: 'Simulated tasks share module-level variables',
    hint: 'Remove the top-level `await`, for example by loading the data in mapSetup() or reduceSetup().',
  },
  LISPING_W_SMALL_SAMPLE: {
    severity: 'note',
    summary: 'The time limit of a check left a function only a small part of its rows',
    hint: 'Raise `--time-limit`, pass `--sample all`, or check a smaller input that is complete.',
  },
  LISPING_W_SORTED_AS_TEXT: {
    severity: 'doubt',
    summary: 'sortValues sorted the numbers in strings of JSON as text',
    hint: 'Emit the array or object itself, without JSON.stringify(), and set `value: json()`. Its numbers then sort by value, so put the fields to sort by first.',
  },
  LISPING_W_SKEW: {
    severity: 'note',
    summary: 'One task received most of the rows of a pass, since one key is very frequent',
    hint: 'One task handles all rows of a group. Filter that key out, add a column such as the day to the key, or use aggregate(), which does most of its work before the shuffle.',
  },
  LISPING_W_SORT_IGNORED: {
    severity: 'doubt',
    summary: 'Nothing uses the order of a sortBy()',
    hint: 'Sort last, or remove the call. The methods that keep an order are map(), flatMap(), filter(), select(), drop(), dropNulls(), sample(), updateWhere(), deleteWhere(), limit() and the expectations. Break ties in one call, as in `sortBy("day", "rank")`. To order the rows of a group, write `groupBy(...).sortBy(...)`. Then flatMapGroups(), window(), a.collect() and a.first() follow that order, but a.fold() in aggregate() does not.',
  },
  LISPING_W_STALE_PARTITION: {
    severity: 'stop',
    summary:
      'A member of outputs() would keep its old rows in a partition that another member replaces',
    hint: 'Name the partitions of both members in place of `written`, as in `--overwrite-partitions MEMBER/day=2026-03-01..2026-03-30`. That also replaces a partition which now gets no rows.',
  },
  LISPING_W_SURPLUS_FIELDS: {
    severity: 'doubt',
    summary: 'CSV fields beyond the last column were dropped',
    hint: 'Check for an unquoted delimiter in a field. To set such rows aside, remove `relaxColumnCount`, and use tryRead().',
  },
  LISPING_W_TEMPORARY_FILE: {
    severity: 'stop',
    summary:
      'An input directory has a file that may be incomplete, since its name ends in .tmp, .part, .filepart, .crdownload or ._COPYING_',
    hint: "Wait until the file is complete and has its final name, or delete it. To leave it out, select the other files with a pattern, such as `--input 'data/*.csv'`.",
  },
  LISPING_W_TIED_CHANGES: {
    severity: 'stop',
    summary:
      'Changes of a merge have equal sort keys but differ, so the one that is kept may not be the newest',
    hint: "Add a column that breaks the tie to sortBy(). If the later record of the feed wins, write `map((row, { input }) => ({ ...row, file: input.file, offset: input.offset }))` after read(), and end the sortBy() with `desc('file'), desc('offset')`. If the column that differs is not for the table, drop() it before merge(). To ignore some changes, filter them before groupBy().",
  },
  LISPING_W_TIME_SPELLING: {
    severity: 'stop',
    isCertain: true,
    summary:
      'A day, timestamp or datetime is compared with a time of another spelling, and the order of the texts can differ from that of the times',
    hint: "Such a column is text, so its spelling decides the comparison. Convert the string, as in `row.at >= timestamp('2026-03-01T00:00:00Z')`.",
  },
  LISPING_W_UNBUNDLED: {
    severity: 'doubt',
    summary: 'The job used a module or file that is not in its bundle',
    hint: 'Import it in the job file, or pass the file with `--file NAME=PATH`.',
  },
  LISPING_W_UNDIVIDED_FILE: {
    severity: 'note',
    summary: 'A single task reads a large file',
    hint: 'Divide the file into several, or store it in a form that can be split, such as uncompressed lines.',
  },
  LISPING_W_UNTESTED_FUNCTION: {
    severity: 'doubt',
    summary: 'No row reached a function, so it was not tested',
    hint: 'Check an input with rows that reach this function. If this input should have some, check the filters and joins before it.',
  },
  LISPING_W_UNTESTED_PASS: {
    severity: 'doubt',
    summary: 'A pass received no records, so it was not tested',
    hint: 'Check an input with records that reach this pass.',
  },
  LISPING_W_UNUSED_OPTION: {
    severity: 'doubt',
    summary: 'The job never read a parameter or side file',
    hint: 'Check its name against the calls of context.parameter() or context.file(), or remove the option.',
  },
  LISPING_W_ZONE_RULES: {
    severity: 'stop',
    summary: 'A time zone that the program uses has other rules on the cluster than here',
    hint: 'Local times can differ from those of a local run. Install the same build of Node on all machines, or on Hadoop, pass `--ship-node`. `node -p process.versions.tz` prints the version of the zone data.',
  },
} as const;

/** A key of {@link WARNINGS}. */
export type WarningCode = keyof typeof WARNINGS;

/**
 * Problems that share a code, but differ in their severity or their remedy. Counters keep one
 * description per kind, so each of them needs a kind of its own.
 */
export const VARIANTS = {
  'LISPING_W_ALL_REJECTED.unused': {
    code: 'LISPING_W_ALL_REJECTED',
    severity: 'doubt',
    summary: 'Every row was rejected, in a program that uses only the rejected rows',
    hint: 'Check in their reasons that the schema or the function is right. If this may happen, pass `{ maxRejected: 1 }`.',
  },
  'LISPING_W_CALENDAR.read': {
    code: 'LISPING_W_CALENDAR',
    severity: 'stop',
    summary: 'A file has a day before 1582-10-15, and does not name its calendar',
    hint: 'If Spark or Hive before 3.1 wrote the file, the day is right. If Hive 3.1 did, copy the table in Hive with `CAST(… AS STRING)` for its days and times, and read the copy.',
  },
  'LISPING_W_CALENDAR.write': {
    code: 'LISPING_W_CALENDAR',
    severity: 'doubt',
    summary: 'The output has an old day or time that Apache Hive 3.1 shows as another',
    hint: 'Hive 2 and Spark show the right value. For Hive 3.1, replace it in map() with null or a value after 1900, or load it as a string into another table, and copy that with `INSERT` in Hive.',
  },
  'LISPING_W_DUPLICATE_INPUT.copy': {
    code: 'LISPING_W_DUPLICATE_INPUT',
    severity: 'stop',
    summary: 'An input has a file and its compressed copy, so their rows would count twice',
    hint: "Delete one of the two, or select one kind with a pattern, such as `--input 'data/*.csv'`.",
  },
  'LISPING_W_ENVIRONMENT.cluster': {
    code: 'LISPING_W_ENVIRONMENT',
    severity: 'stop',
    summary: "The program's own code reads a variable of this machine that a cluster does not get",
    hint: 'Pass it with `--env NAME=VALUE`. If the tasks should not have it, unset it for this command.',
  },
  'LISPING_W_EXPECTATION_UNUSED.dropped': {
    code: 'LISPING_W_EXPECTATION_UNUSED',
    severity: 'stop',
    isCertain: true,
    summary: 'The result of an expectation is dropped, so it is not tested',
    hint: 'Continue with the result, as in `const checked = sales.expect(…)`, and write `checked` in place of `sales`.',
  },
  'LISPING_W_EMPTY_INPUT.file': {
    code: 'LISPING_W_EMPTY_INPUT',
    severity: 'stop',
    summary: 'A file is empty, although its format has a header even without records',
    hint: 'Check that the export has finished and has succeeded. To mark an export as complete, write a file called _SUCCESS beside it each time. A marker that is over an hour older than the file does not count.',
  },
  'LISPING_W_INPUT_SKIPPED.empty': {
    code: 'LISPING_W_INPUT_SKIPPED',
    severity: 'doubt',
    summary: 'The only partitions of an input that the filters accept are empty',
    hint: 'Check that these partitions are meant to have no rows.',
  },
  'LISPING_W_INVALID_FIELD.table': {
    code: 'LISPING_W_INVALID_FIELD',
    severity: 'doubt',
    summary:
      "A field of a Hive table's text does not fit its type, and was read as null or rounded, as in Hive",
    hint: 'Correct the file, or the type of the column in Hive.',
  },
  'LISPING_W_JOIN_KEY_TYPES.mixed': {
    code: 'LISPING_W_JOIN_KEY_TYPES',
    severity: 'doubt',
    summary:
      'The keys of a join vary in their types, lengths or fields, so some rows may not match',
    hint: 'Give both columns the same type in their schemas, or convert one key in a function, as in `(row) => String(row.id)`.',
  },
  'LISPING_W_JOIN_KEY_TYPES.rows': {
    code: 'LISPING_W_JOIN_KEY_TYPES',
    severity: 'stop',
    summary:
      'The datasets of intersect() or except() differ in their columns, so rows with such a column never match',
    hint: 'Give both datasets the same columns with the same types, with select() or map().',
  },
  'LISPING_W_JOIN_KEY_TYPES.schema': {
    code: 'LISPING_W_JOIN_KEY_TYPES',
    severity: 'stop',
    isCertain: true,
    summary: 'The keys of a join have different types by their schemas, so no row can match',
    hint: 'Give both columns the same type in their schemas, or convert one key in a function, as in `(row) => String(row.id)`.',
  },
  'LISPING_W_LOCALE.time': {
    code: 'LISPING_W_LOCALE',
    severity: 'stop',
    summary:
      "A task of run() uses local time, and the process's time zone is not that of the tasks",
    hint: 'Start Node with TZ=UTC. For another zone, set TZ both for Node and in the `env` option.',
  },
  'LISPING_W_MISSING_COLUMN.fallback': {
    code: 'LISPING_W_MISSING_COLUMN',
    severity: 'doubt',
    isCertain: true,
    summary: 'A function reads a column that its rows lack, and has a fallback for it',
    hint: 'The fallback always applies. Correct the name, or add the column to the schema. If the column is optional, first test `"name" in row`.',
  },
  'LISPING_W_MISSING_COLUMN.read': {
    code: 'LISPING_W_MISSING_COLUMN',
    severity: 'stop',
    summary: 'The job read a column that the header of a CSV file lacks',
    hint: 'Check the column\'s name. If files may lack it, list it in `optional` of csv(), or first test `"name" in row`.',
  },
  'LISPING_W_MISSING_COLUMN.records': {
    code: 'LISPING_W_MISSING_COLUMN',
    severity: 'doubt',
    summary:
      "No record of a JSON file has a column that allows null, or a line of Hive's text ends before it",
    hint: "Check the column's name. If files may lack it, list it in the format's `optional`.",
  },
  'LISPING_W_MISSING_COLUMN.renamed': {
    code: 'LISPING_W_MISSING_COLUMN',
    severity: 'stop',
    summary:
      'No record of a JSON file has a column that allows null, but some have an undeclared field with a similar name',
    hint: "If the field was renamed, correct the schema. If files may lack the column, list it in the format's `optional`.",
  },
  'LISPING_W_MISSING_COLUMN.row': {
    code: 'LISPING_W_MISSING_COLUMN',
    severity: 'stop',
    isCertain: true,
    summary: 'A function reads a column that its rows lack',
    hint: 'The value is always undefined. Correct the name, add the column to the schema, or keep it in the select(), drop() or aggregate() that removes it. If the column is optional, first test `"name" in row`.',
  },
  'LISPING_W_MISSING_COLUMN.schema': {
    code: 'LISPING_W_MISSING_COLUMN',
    severity: 'stop',
    summary: 'The header or the schema of a file lacks a column that allows null',
    hint: "Check the column's name. If files may lack it, list it in the format's `optional`.",
  },
  'LISPING_W_MISSING_COLUMN.typo': {
    code: 'LISPING_W_MISSING_COLUMN',
    severity: 'stop',
    summary:
      'The program reads a property that the whole run never finds, and whose name is one letter away from one that exists',
    hint: 'Correct the name. If the property is optional, first test `"name" in row`.',
  },
  'LISPING_W_MISSING_DIRECTORY.table': {
    code: 'LISPING_W_MISSING_DIRECTORY',
    severity: 'doubt',
    summary:
      'The directory of a Hive table without partitions does not exist, so the table has no rows',
    hint: 'If a load of the table was interrupted, run it again. If the files were moved, correct the table with `ALTER TABLE … SET LOCATION`. If it is meant to be empty, create the directory.',
  },
  'LISPING_W_MIXED_INPUT.selected': {
    code: 'LISPING_W_MIXED_INPUT',
    severity: 'doubt',
    summary: 'A pattern or a list selects a file with the name of the input, and other files too',
    hint: 'Bind the input by name, with `--input NAME=PATH`.',
  },
  'LISPING_W_SORT_IGNORED.lost': {
    code: 'LISPING_W_SORT_IGNORED',
    severity: 'stop',
    isCertain: true,
    summary:
      'The order of a sortBy() does not reach the next step, which depends on the order of its rows',
    hint: 'To order the rows of a group, write `groupBy(...).sortBy(...)`. Then flatMapGroups(), window(), a.collect() and a.first() follow that order, but a.fold() in aggregate() does not. If the order does not matter, remove the sortBy().',
  },
  'LISPING_W_UNBUNDLED.file': {
    code: 'LISPING_W_UNBUNDLED',
    severity: 'doubt',
    summary: 'The job looked for a file beside its code, which tasks on a cluster do not have',
    hint: "Import the file, which bundles it, or pass it with `--file NAME=PATH` and read context.file('NAME').",
  },
  'LISPING_W_UNBUNDLED.lost-file': {
    code: 'LISPING_W_UNBUNDLED',
    severity: 'stop',
    summary: 'A task on a cluster looks for a file that only the client has',
    hint: "Import the file, which bundles it, or pass it with `--file NAME=PATH` and read context.file('NAME').",
  },
  'LISPING_W_UNBUNDLED.lost-module': {
    code: 'LISPING_W_UNBUNDLED',
    severity: 'stop',
    isCertain: true,
    summary: 'The job failed to load a module that Node would find, since it is not in the bundle',
    hint: 'The bundler follows only an import or a plain require() of a fixed name. Load the module in that way. If a package needs it and offers no such import, use another package.',
  },
  'LISPING_W_UNBUNDLED.module': {
    code: 'LISPING_W_UNBUNDLED',
    severity: 'doubt',
    summary: 'The job required a module that is not in its bundle',
    hint: 'The bundler follows only an import or a plain require() of a fixed name. Import the module in the job file. If a package needs it and offers no such import, use another package.',
  },
  'LISPING_W_UNUSED_OPTION.misspelled': {
    code: 'LISPING_W_UNUSED_OPTION',
    severity: 'stop',
    summary:
      'The job never read a parameter, and a parameter with a similar name has taken its default',
    hint: 'Correct the name in --param.',
  },
  'LISPING_W_ZONE_RULES.many': {
    code: 'LISPING_W_ZONE_RULES',
    severity: 'doubt',
    summary: 'A task with other time zone data has used too many zones to compare their rules',
    hint: 'Install the same build of Node on all machines, or on Hadoop, pass `--ship-node`.',
  },
} as const;
