/** `npm run generate -- pictures`: runs the demo mesh, does what the README says, and draws what was printed as `apps/demo/demo.svg`. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { DEMO, DemoMesh, type ProductsPage } from '../../../system/e2e/demo/demo-mesh.js';
import { RunningProgram, startCorral } from '../../../harness/index.js';
import { repositoryRoot } from '../../../harness/repository.js';
import { type TerminalLine, terminalSvg } from './terminal-svg.js';

const FILE = join(repositoryRoot(), 'apps/demo/demo.svg');
const COLUMNS_MAX = 110;

const lines: TerminalLine[] = [];
const show = (kind: TerminalLine['kind'], ...texts: readonly string[]): void => {
  if (kind === 'comment' && lines.length > 0) lines.push({ kind: 'output', text: '' });
  for (const text of texts.flatMap(wrap)) lines.push({ kind, text });
};

/** Breaks a long line where a terminal would. */
function wrap(text: string): string[] {
  return text.length <= COLUMNS_MAX ? [text] : [text.slice(0, COLUMNS_MAX), ...wrap(text.slice(COLUMNS_MAX))];
}

/** What the filter of `jq` in the picture makes of the answer. */
const FILTER = '[.products[0].priceCents, .pricing.servedBy]';
const filtered = ({ products, pricing }: ProductsPage): string =>
  JSON.stringify([products[0]?.priceCents, pricing.servedBy]);

const server = await startCorral();
const directory = mkdtempSync(join(tmpdir(), 'corral-picture-'));
const mesh = new DemoMesh(server.clientPort);
try {
  for (const name of ['catalog', 'catalog 2', 'pricing', 'pricing 2', 'storefront']) mesh.start(name);
  for (const name of ['orders 1', 'orders 2']) mesh.start(name, { DEMO_DIRECTORY: directory });
  await mesh.untilRegistered('pricing', 2);
  await mesh.untilRegistered('catalog', 2);

  const ask = async (): Promise<void> => {
    show('command', `curl -s localhost:3000/products | jq -c '${FILTER}'`);
    show('output', filtered(await mesh.page('products')));
  };
  const demo = async (...words: readonly string[]): Promise<void> => {
    show('command', `npm run demo -- ${words.join(' ')}`);
    const command = new RunningProgram(DEMO, words, {
      CORRAL_SERVER: `127.0.0.1:${server.clientPort}`,
    });
    await command.ended();
    show('output', ...command.output.trimEnd().split('\n'));
  };

  show('comment', '# Two instances of each service found each other by name.');
  await ask();
  show('comment', '# Release a new configuration. Nothing restarts.');
  await demo('discount', '20', 'Sale');
  await ask();
  show('comment', '# An invalid one is refused by the instances, with the reason; the old one stays in force.');
  await demo('discount', '95');
  show('comment', '# Kill the active of a pair while customers buy. Its standby has every order.');
  await demo('kill');
  writeFileSync(FILE, terminalSvg('Corral: discovery, live configuration, failover', lines));
  process.stdout.write(`wrote ${FILE}\n`);
} finally {
  await mesh.stop();
  await server.stop();
  rmSync(directory, { recursive: true });
}
