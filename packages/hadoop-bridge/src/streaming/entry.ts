// The first import of a job's bundle for Hadoop. It sets up the task's process before the job file is evaluated.
import { prepareChild } from './child.ts';

prepareChild();
