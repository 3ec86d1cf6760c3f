// Opens pages in the system's Chromium for the browser tests. Playwright never downloads its own.
// Such a test has the tag `needs-chromium`.
import type { Browser, Page } from 'playwright-core';
import { expect, onTestFinished } from 'vitest';
import { findChromium } from './find-chromium.ts';

/**
 * Starts the Chromium of {@link findChromium}. Playwright loads slowly, so only a test that runs
 * loads it.
 */
export async function launchChromium(): Promise<Browser> {
  const { chromium } = await import('playwright-core');
  return await chromium.launch({ executablePath: findChromium() ?? '' });
}

/**
 * Creates a page for the current test. The test fails if the page throws, requests anything outside
 * `url`, or logs a message that does not contain `allowedLog`.
 */
export async function newStrictPage(
  browser: Browser,
  url: string,
  allowedLog: string,
): Promise<Page> {
  const page = await browser.newPage({ viewport: { width: 1280, height: 800 } });
  const unexpected: string[] = [];
  page.on('console', (log) => log.text().includes(allowedLog) || unexpected.push(log.text()));
  page.on('pageerror', (error) => unexpected.push(error.message));
  page.on('request', (request) => request.url().startsWith(url) || unexpected.push(request.url()));
  onTestFinished(async () => {
    await page.close();
    expect(unexpected).toEqual([]);
  });
  return page;
}
