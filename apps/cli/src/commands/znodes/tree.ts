import { type DefineCommand, notes } from '../../command-line/command-table.js';
import { wholeNumber } from '../../command-line/parsers.js';
import { connected } from '../../ensemble/connection-options.js';
import { withClient } from '../../ensemble/with-client.js';
import { outputOption, show } from '../../output/output-option.js';
import { readSubtree, type Subtree } from './read-subtree.js';

/** `corral tree [PATH]` */
export const tree: DefineCommand = (command) =>
  connected(command)
    .argument('[path]', 'a znode', '/')
    .option('-l, --levels <n>', 'maximum depth', wholeNumber)
    .addOption(outputOption())
    .addHelpText('after', notes({ examples: ['corral tree /shop', 'corral tree / --levels 2'] }))
    .action(async (path, options) => {
      const root = await withClient(options, (client) => readSubtree(client, path, options.levels));
      await show(options, inWords(root), () => [path, ...branchesOf(root, '')]);
    });

interface TreeInWords {
  readonly name: string;
  readonly bytes: number;
  readonly children: readonly TreeInWords[] | number;
}

/** Children that were not read are counted. */
const inWords = ({ children, name, stat }: Subtree): TreeInWords => ({
  name,
  bytes: stat.dataLength,
  children: children.length === 0 ? stat.numChildren : children.map(inWords),
});

/** The lines of a tree, as the program `tree` draws them. */
export function* branchesOf({ children }: Subtree, indent: string): Generator<string> {
  for (const [i, child] of children.entries()) {
    const isLast = i === children.length - 1;
    const hidden =
      child.children.length === 0 && child.stat.numChildren > 0 ? `  (${child.stat.numChildren} below)` : '';
    yield `${indent}${isLast ? '└── ' : '├── '}${child.name}${hidden}`;
    yield* branchesOf(child, `${indent}${isLast ? '    ' : '│   '}`);
  }
}
