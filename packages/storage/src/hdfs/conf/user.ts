// Determines the user name. In a container the uid often has no entry in /etc/passwd, which must
// not be an error.
import { userInfo } from 'node:os';

type Environment = Readonly<Record<string, string | undefined>>;

/** The user name sent to Hadoop: HADOOP_USER_NAME, or else the local user. */
export function hadoopUser(environment: Environment): string {
  return environment['HADOOP_USER_NAME'] || localUser(environment);
}

/** The user running this process: the name in /etc/passwd, else $USER, else the numeric uid. */
export function localUser(environment: Environment): string {
  try {
    return userInfo().username;
  } catch (error) {
    const name = environment['USER'] || process.getuid?.().toString();
    if (name === undefined) throw error;
    return name;
  }
}
