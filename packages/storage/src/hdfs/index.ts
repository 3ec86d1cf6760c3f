// The exports of @lisping/storage/hdfs: the file system, the client below it, and what the clients
// of YARN and the metastore share with that: the configuration and Kerberos.
export { hdfsConnector } from './connector.ts';
export { hdfsFileSystem } from './file-system.ts';

export { exists, statusOrNull } from './client/exists.ts';
export type { FileStatus, Hdfs } from './client/hdfs.ts';
export { childOf, homeOf, normalizePath, parentOf, resolveInHome } from './client/hdfs-path.ts';
export { authorityOf, parseServer } from './client/http/server.ts';
export { newFileOptions, type NewFileOptions } from './client/new-files.ts';
export type { HdfsOptions, RetryConfig, TlsOptions } from './client/options.ts';
export { removePath } from './client/remove.ts';
export {
  createHdfsResolver,
  hdfsEnvironment,
  selectClient,
  unknownNameNode,
} from './client/resolve.ts';
export { createWorkspace } from './staging.ts';
export { temporaryPathIn } from './client/temporary-path.ts';
export { download, type Transferred, upload } from './client/transfer.ts';
export { webHdfs } from './client/webhdfs.ts';
export { type Access, createWriteProbe, type WriteProbe } from './client/write-probe.ts';

export {
  assumedResourceManager,
  defaultAuthority,
  hasNameNodeWebAddress,
  historyServerUrl,
  mayShareFileSystem,
  mayShareLocalFileSystem,
  nameNodeUrls,
  resourceManagerList,
  resourceManagerUrls,
  sharesNameNode,
  stripDefaultRpcPort,
} from './conf/addresses.ts';
export { parseCommaList } from './conf/comma-list.ts';
export type { Configuration } from './conf/configuration.ts';
export {
  expandConfiguration,
  localConfiguration,
  notConfiguredError,
  readConfiguration,
  unexpandedConfiguration,
} from './conf/local-configuration.ts';
export { assertNoToken, redactUrl } from './conf/redact-url.ts';
export { hadoopUser } from './conf/user.ts';
export {
  principalAt,
  sendAuthenticated,
  sessionPrincipal,
  withKerberosSession,
} from './security/authenticate.ts';
export { cancelToken, getToken } from './client/delegation-token.ts';
export { GssapiContext } from './security/gssapi.ts';
export type { GssapiRequest } from './security/gssapi-process.ts';
export {
  isKerberosError,
  kerberosError,
  noTokenError,
  rejectedError,
} from './security/kerberos-error.ts';
export { asksForPassword, passwordError } from './client/http/password.ts';
export { resolveUser } from './client/resolve-user.ts';
