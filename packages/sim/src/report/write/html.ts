// Renders a report or the dashboard as one self-contained HTML page. Its Content-Security-Policy
// allows only the embedded script and style sheet, and the dashboard's requests to its own server.
//
// People open a report later, on another machine. So the page must work offline, stay small, and
// never execute text from the job. The viewer uses no framework. It lies outside the simulator, so
// that a change to it does not invalidate replay ids.
import { createHash } from 'node:crypto';
import type { Report } from '../format/report.ts';
import { readAsset } from './assets.ts';

/** The first bytes of every report. `--report` overwrites only files that start with them. */
export const REPORT_SIGNATURE = '<!doctype html><!-- lisping report -->';

/** Returns the HTML of a report. */
export function renderReport(report: Report): string {
  const title = escapeText(`${report.job}: ${report.verdict}`);
  return renderPage('viewer', REPORT_SIGNATURE, title, [
    `<noscript><p>${title}. ${escapeText(report.command)}</p><p>Enable JavaScript to view this report.</p></noscript>`,
    `<script id="report" type="application/json">${jsonInHtml(report)}</script>`,
  ]);
}

/** Returns the HTML of the dashboard. The page polls `status.json` for a `ClusterSnapshot`. */
export function renderDashboard(): string {
  return renderPage('dashboard', '<!doctype html>', 'Lisping cluster', [
    '<noscript><p>Enable JavaScript to view the dashboard.</p></noscript>',
  ]);
}

/** `title` and `body` are HTML. */
function renderPage(
  page: 'viewer' | 'dashboard',
  doctype: string,
  title: string,
  body: readonly string[],
): string {
  const script = readAsset(`${page}/main.js`);
  const style = readAsset(`${page}/style.css`);
  const policy = [
    "default-src 'none'",
    `script-src '${hashOf(script)}'`,
    `style-src '${hashOf(style)}'`,
    'img-src data:',
    ...(page === 'dashboard' ? ["connect-src 'self'"] : []),
    "base-uri 'none'",
    "form-action 'none'",
  ].join('; ');
  return [
    doctype,
    '<html lang="en">',
    '<head>',
    '<meta charset="utf-8">',
    `<meta http-equiv="Content-Security-Policy" content="${policy}">`,
    '<meta name="viewport" content="width=device-width, initial-scale=1">',
    '<meta name="referrer" content="no-referrer">',
    '<link rel="icon" href="data:,">',
    `<title>${title}</title>`,
    `<style>${style}</style>`,
    '</head>',
    '<body>',
    ...body,
    `<script>${script}</script>`,
    '</body>',
    '</html>',
    '',
  ].join('\n');
}

function hashOf(text: string): string {
  return `sha256-${createHash('sha256').update(text).digest('base64')}`;
}

/** Serializes JSON so that it cannot close its script element. */
function jsonInHtml(value: unknown): string {
  return JSON.stringify(value).replace(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

function escapeText(text: string): string {
  return text.replace(/[<>&"']/g, (character) => `&#${character.charCodeAt(0)};`);
}
