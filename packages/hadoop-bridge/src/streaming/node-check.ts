// Stops a task whose Node is too old, before any other code of its bundle runs.

/** The oldest major version of Node that can run a task. */
export const NODE_MAJOR_MIN = 26;

/**
 * The exit code of a task whose Node is too old. Hadoop's diagnostics quote the code, so the client
 * can name the cause even if it cannot get the task's log.
 */
export const OLD_NODE_EXIT_CODE = 78;

/** The first statement of a task's bundle, on one line. */
export const NODE_CHECK: string =
  `if (parseInt(process.versions.node) < ${NODE_MAJOR_MIN}) {` +
  `console.error("Lisping needs Node ${NODE_MAJOR_MIN} or later, but this task runs on Node " + process.versions.node + ` +
  `". Install Node ${NODE_MAJOR_MIN} on every cluster node, or pass --ship-node.");` +
  `process.exit(${OLD_NODE_EXIT_CODE});}`;
