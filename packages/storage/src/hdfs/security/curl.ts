// Authenticates with `curl --negotiate`, on a machine where GSSAPI cannot be called directly.
//
// Unlike `gssapi.ts`, it does not verify the server's reply.
import { execFile } from 'node:child_process';
import { devNull } from 'node:os';
import {
  KDC_TIMED_OUT,
  KDC_TIMEOUT_MS,
  kerberosError,
  noTokenError,
  rejectedError,
} from './kerberos-error.ts';

/**
 * Sends an OPTIONS request, which has no effect, as Hadoop's own client does. Returns the values of
 * the response's Set-Cookie headers.
 *
 * @throws LISPING_E_KERBEROS
 */
export function cookiesFromCurl(url: URL, environment: NodeJS.ProcessEnv): Promise<string[]> {
  const authorities = process.env['NODE_EXTRA_CA_CERTS'];
  const options = [
    ...'--disable --silent --show-error --verbose --globoff --noproxy *'.split(' '),
    ...'--negotiate --user : --request OPTIONS --dump-header -'.split(' '),
    ...(authorities ? ['--cacert', authorities] : []),
    '--output',
    devNull,
    url.origin + url.pathname, // the query may contain a delegation token
  ];
  const settings = { env: { ...environment, LC_ALL: 'C' }, timeout: KDC_TIMEOUT_MS };
  return new Promise((resolve, reject) => {
    // `error` and `trace` contain the token and the cookie, so they must not be passed on.
    const curl = execFile('curl', options, settings, (error, headers, trace) => {
      process.off('exit', kill);
      const reason = /^\* gss_init_sec_context\(\) failed: (.*?)[. ]*$/m.exec(trace)?.[1];
      const problem = /^curl: .*/m.exec(trace)?.[0] ?? 'curl is not installed';
      if (error?.killed === true) reject(noTokenError({ url, environment }, KDC_TIMED_OUT));
      else if (error !== null) reject(unavailableError(url, problem));
      else if (/^set-cookie: *hadoop\.auth="?u=/im.test(headers)) {
        resolve([...headers.matchAll(/^set-cookie: *(.*)/gim)].map(([, value = '']) => value));
      } else
        reject(
          reason === undefined ? rejectedError(url) : noTokenError({ url, environment }, reason),
        );
    });
    const kill = (): void => void curl.kill();
    process.once('exit', kill);
  });
}

function unavailableError(url: URL, problem: string): Error {
  return kerberosError(
    url,
    `neither GSSAPI nor curl can be used (${problem})`,
    'Install libgssapi-krb5-2 (or krb5-libs) and run `npm install koffi`, or install a curl whose `curl -V` lists SPNEGO.',
  );
}
