/** Drives the console in a browser as a person would, and makes the checks that every page must pass. */
import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from '@jest/globals';
import axe from 'axe-core';
import { type Browser, type BrowserContext, chromium, type Page } from 'playwright-core';
import type { Requirement } from '../../../harness/requirements.js';
import { repositoryRoot } from '../../../harness/repository.js';

/** The places where Debian and other systems install Chromium. `CHROMIUM` names another place. */
const CHROMIUM = [
  process.env['CHROMIUM'],
  '/usr/bin/chromium',
  '/usr/bin/chromium-browser',
  '/usr/bin/google-chrome',
].find((path) => path !== undefined && existsSync(path));
/** Pictures of every page that was tested. */
const PICTURES = join(repositoryRoot(), 'coverage/console');
/** No test waits longer for something to appear. */
const APPEARS_MS_MAX = 90_000;

export const needsChromium: Requirement = () =>
  CHROMIUM === undefined ? 'there is no Chromium (apt-get install chromium, or CHROMIUM=/path)' : undefined;

/** The themes and window sizes in which a page is checked. */
const LOOKS = {
  light: { colorScheme: 'light', viewport: { width: 1280, height: 860 } },
  /** The dark theme is checked at the width of a phone. */
  dark: { colorScheme: 'dark', viewport: { width: 390, height: 800 } },
} as const;

/** One browser for all tests of the console, with a window for each look. */
export class ConsoleBrowser {
  readonly #browser: Browser;
  readonly #url: string;
  readonly #windows = new Map<keyof typeof LOOKS, Promise<BrowserContext>>();

  private constructor(browser: Browser, url: string) {
    this.#browser = browser;
    this.#url = url;
    mkdirSync(PICTURES, { recursive: true });
  }

  /** Starts a browser for the platform at `url`. */
  static async open(url: string): Promise<ConsoleBrowser> {
    const executablePath = CHROMIUM ?? '';
    return new ConsoleBrowser(await chromium.launch({ executablePath, args: ['--no-sandbox', '--disable-gpu'] }), url);
  }

  /** The same browser at another address. */
  at(url: string): ConsoleBrowser {
    return new ConsoleBrowser(this.#browser, url);
  }

  /** Opens a page and uses it. Anything that the browser's console says fails the test. */
  async on(path: string, use: (page: Page) => Promise<void>, look: keyof typeof LOOKS = 'light'): Promise<void> {
    const page = await (await this.#window(look)).newPage();
    try {
      const complaints = complaintsOf(page);
      await page.goto(`${this.#url}${path}`);
      await use(page);
      expect(complaints).toEqual([]);
    } finally {
      await page.close();
    }
  }

  /** Opens a page in a window of its own, whose requests are expected to fail. Only an error that no code has caught fails the test. */
  async inOutage(path: string, use: (page: Page) => Promise<void>): Promise<void> {
    const window = await this.#browser.newContext({ ...LOOKS.light, reducedMotion: 'reduce' });
    window.setDefaultTimeout(APPEARS_MS_MAX);
    try {
      const page = await window.newPage();
      const errors: string[] = [];
      page.on('pageerror', (error) => errors.push(error.message));
      await page.goto(`${this.#url}${path}`);
      await use(page).finally(async () => {
        await page.screenshot({ path: join(PICTURES, `outage${path.replaceAll(/\W/g, '-')}.png`) });
        expect(errors).toEqual([]);
      });
    } finally {
      await window.close();
    }
  }

  /**
   * Looks at a page in both themes, on a desktop and on a phone, and takes pictures: it has no serious fault for people with disabilities, and
   * does not scroll sideways.
   */
  async look(path: string, name: string, isReady: (page: Page) => Promise<unknown>): Promise<void> {
    for (const look of ['light', 'dark'] as const) {
      const check = async (page: Page): Promise<void> => {
        await isReady(page);
        await page.screenshot({ path: join(PICTURES, `${name}-${look}.png`) });
        expect(await faultsOf(page)).toEqual([]);
        expect(await page.evaluate('document.documentElement.scrollWidth - innerWidth')).toBeLessThanOrEqual(0);
      };
      await this.on(path, check, look);
    }
  }

  close(): Promise<void> {
    return this.#browser.close();
  }

  #window(look: keyof typeof LOOKS): Promise<BrowserContext> {
    const known = this.#windows.get(look);
    if (known !== undefined) return known;
    const opened = this.#browser.newContext({ ...LOOKS[look], reducedMotion: 'reduce' }).then((window) => {
      window.setDefaultTimeout(APPEARS_MS_MAX);
      return window;
    });
    this.#windows.set(look, opened);
    return opened;
  }
}

/** Replaces the text of an editor, as a person does. */
export async function writeInto(page: Page, name: RegExp | string, text: string): Promise<void> {
  await page.getByRole('textbox', { name }).click();
  await page.keyboard.press('Control+a');
  await page.keyboard.insertText(text);
}

/** A refusal that the page shows to its user. The browser reports such a response in its console as well. */
const REFUSAL = /status of (401|409|422)/;

/** What the browser's console says, and errors that no code caught; it grows while the page is open. */
function complaintsOf(page: Page): readonly string[] {
  const complaints: string[] = [];
  page.on('pageerror', (error) => complaints.push(error.message));
  page.on('console', (message) => {
    const isComplaint = message.type() === 'error' || message.type() === 'warning';
    if (isComplaint && !REFUSAL.test(message.text())) complaints.push(message.text());
  });
  return complaints;
}

interface Finding {
  readonly id: string;
  readonly impact: string | null;
  readonly nodes: readonly { readonly html: string; readonly failureSummary?: string }[];
}

/** Returns the violations that axe finds serious. The test evaluates axe itself, so the page's security policy stays as it is. */
async function faultsOf(page: Page): Promise<readonly string[]> {
  await page.evaluate(axe.source);
  const findings = await page.evaluate<readonly Finding[]>('axe.run().then(({ violations }) => violations)');
  return findings
    .filter(({ impact }) => impact === 'serious' || impact === 'critical')
    .flatMap(({ id, nodes }) =>
      nodes.map(({ failureSummary = '', html }) => `${id}: ${html.slice(0, 200)} ${failureSummary}`),
    );
}
