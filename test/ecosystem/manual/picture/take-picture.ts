import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type Browser, chromium } from 'playwright-core';
import { repositoryRoot } from '../../../harness/repository.js';

const FOLDER = join(repositoryRoot(), 'apps/console/pictures');

export const launchBrowser = (): Promise<Browser> =>
  chromium.launch({
    executablePath: process.env['CHROMIUM'] ?? '/usr/bin/chromium',
    args: ['--no-sandbox', '--disable-gpu'],
  });

/** The returned function saves a page of the console once it shows the text. */
export function pictureTaker(browser: Browser, url: string) {
  return async (name: string, colorScheme: 'dark' | 'light', path: string, text: string): Promise<void> => {
    const page = await browser.newPage({
      colorScheme,
      viewport: { width: 1120, height: 700 },
      reducedMotion: 'reduce',
    });
    await page.goto(`${url}${path}`);
    await page.getByText(text).first().waitFor({ timeout: 60_000 });
    // Parts of a page come one after the other.
    await page.waitForLoadState('networkidle', { timeout: 3_000 }).catch(() => undefined);
    // Playwright has no WebP.
    const session = await page.context().newCDPSession(page);
    const { data } = await session.send('Page.captureScreenshot', { format: 'webp', quality: 80 });
    writeFileSync(join(FOLDER, `${name}.webp`), Buffer.from(data, 'base64'));
    await page.close();
  };
}
