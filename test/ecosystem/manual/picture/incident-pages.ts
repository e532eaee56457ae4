/** `npm run generate -- pictures`: takes the pictures of docs/operations/console.md during a staged incident. */
import { setTimeout as sleep } from 'node:timers/promises';
import { IncidentStage } from '../console/incidents/incident-stage.js';
import { launchBrowser, pictureTaker } from './take-picture.js';

/** A calm period lets the chart show the time before the incident too. */
const CALM_MS = 10_000;

const stage = new IncidentStage();
const browser = await launchBrowser();
try {
  await stage.start(0);
  await sleep(CALM_MS);
  await stage.cause('bad-release', 'stock', 'web-1');
  await sleep(CALM_MS);
  const show = pictureTaker(browser, stage.url);
  await show('service', 'light', '/services/stock', 'checkout-1');
  await show('calls', 'dark', '/calls', 'no healthy instance');
} finally {
  await browser.close();
  await stage.stop();
}
