// The command table, loaded through oclif's explicit discovery strategy (see package.json).
import { CancelCommand } from './cancel.ts';
import { CheckCommand } from './check.ts';
import { DoctorCommand } from './doctor.ts';
import { ExplainCommand } from './explain.ts';
import { CatCommand } from './hdfs/cat.ts';
import { GetCommand } from './hdfs/get.ts';
import { LsCommand } from './hdfs/ls.ts';
import { MkdirCommand } from './hdfs/mkdir.ts';
import { PutCommand } from './hdfs/put.ts';
import { RmCommand } from './hdfs/rm.ts';
import { HeadCommand } from './head.ts';
import { InitCommand } from './init.ts';
import { LogsCommand } from './logs.ts';
import { PrimaryCommand } from './primary.ts';
import { RepairCommand } from './repair.ts';
import { ReplayCommand } from './replay.ts';
import { ReplicaCommand } from './replica.ts';
import { RunCommand } from './run.ts';
import { SimCommand } from './sim.ts';
import { StatusCommand } from './status.ts';
import { SubmitCommand } from './submit.ts';
import { CompactCommand } from './table/compact.ts';
import { HistoryCommand } from './table/history.ts';
import { RestoreCommand } from './table/restore.ts';
import { VacuumCommand } from './table/vacuum.ts';
import { VersionCommand } from './version.ts';

export const COMMANDS = {
  init: InitCommand,
  head: HeadCommand,
  explain: ExplainCommand,
  check: CheckCommand,
  sim: SimCommand,
  replay: ReplayCommand,
  run: RunCommand,
  'table:history': HistoryCommand,
  'table:restore': RestoreCommand,
  'table:compact': CompactCommand,
  'table:vacuum': VacuumCommand,
  repair: RepairCommand,
  primary: PrimaryCommand,
  replica: ReplicaCommand,
  status: StatusCommand,
  logs: LogsCommand,
  cancel: CancelCommand,
  submit: SubmitCommand,
  doctor: DoctorCommand,
  'hdfs:ls': LsCommand,
  'hdfs:put': PutCommand,
  'hdfs:get': GetCommand,
  'hdfs:cat': CatCommand,
  'hdfs:rm': RmCommand,
  'hdfs:mkdir': MkdirCommand,
  version: VersionCommand,
};
