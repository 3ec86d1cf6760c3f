// Types for the parts of the npm package `webhdfs` that the adapter uses. It ships none.
declare module 'webhdfs' {
  import type { Readable, Writable } from 'node:stream';

  export interface PackageResponse {
    readonly statusCode: number;
    readonly body?: unknown;
  }

  export interface PackageClient {
    _getOperationEndpoint(operation: string, path: string, parameters: object): string;
    _sendRequest(
      method: string,
      url: string,
      done: (error: Error | null, response?: PackageResponse) => void,
    ): unknown;
    _parseError(body: unknown, isStrict?: boolean, status?: number): Error;
    createReadStream(path: string, options?: object): Readable;
    createWriteStream(path: string, append: boolean, options: object): Writable;
  }

  const webhdfs: {
    createClient(options: object, requestParams?: object): PackageClient;
  };
  export default webhdfs;
}
