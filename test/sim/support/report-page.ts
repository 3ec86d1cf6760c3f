// Opens an HTML report in Chromium, and drives its page.
import { pathToFileURL } from 'node:url';
import { newStrictPage } from '../../support/chromium.ts';
import type { Browser, Page } from 'playwright-core';

/** Opens a report. The test fails if the page logs, throws or requests anything. */
export async function openReport(browser: Browser, path: string, hash = ''): Promise<Page> {
  const url = pathToFileURL(path).href;
  // The test's own pixel reads cause this performance hint.
  const page = await newStrictPage(browser, url, 'willReadFrequently');
  await page.goto(`${url}${hash}`);
  await painted(page);
  return page;
}

/** Waits two frames, by which time the page has painted any change. */
export async function painted(page: Page): Promise<void> {
  await page.evaluate(
    'new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(() => setTimeout(done))))',
  );
}

export async function press(page: Page, ...keys: string[]): Promise<void> {
  for (const key of keys) {
    await page.keyboard.press(key);
    await painted(page);
  }
}

/** Counts the distinct colors of the diagram. A blank canvas has one. */
export async function colorCount(page: Page): Promise<number> {
  return await page.evaluate<number>(`(() => {
    const canvas = document.querySelector('.scroller canvas');
    const { data } = canvas.getContext('2d').getImageData(0, 0, canvas.width, canvas.height);
    return new Set(new Uint32Array(data.buffer)).size;
  })()`);
}
