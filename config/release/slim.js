/** Removes from a staged library what neither Node.js nor TypeScript reads, because services install it into every image. */

import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';

/** Deletes the declarations that no entry point leads to. The package's `exports` let no program import them. */
export function removeUnusedDeclarations(folder) {
  const { exports } = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));
  const used = new Set(Object.values(exports).map(({ types }) => join(folder, types.default ?? types)));
  for (const file of used) {
    for (const { fileName } of ts.preProcessFile(readFileSync(file, 'utf8')).importedFiles)
      if (fileName.startsWith('.')) used.add(join(dirname(file), fileName.replace(/\.js$/, '.d.ts')));
  }
  for (const path of readdirSync(folder, { recursive: true })) {
    if (path.endsWith('.d.ts') && !used.has(join(folder, path))) rmSync(join(folder, path));
  }
}

/** Returns the code without its indentation. Each statement keeps its line, so stack traces stay readable. */
export function withoutIndentation(code) {
  const literals = [];
  const visit = (node) => {
    if (ts.isTemplateLiteral(node) || ts.isStringLiteral(node)) literals.push([node.getStart(source), node.end]);
    else ts.forEachChild(node, visit);
  };
  const source = ts.createSourceFile('module.js', code, ts.ScriptTarget.ESNext);
  visit(source);
  // A literal can span lines, and its spaces are a part of its value.
  const spanning = literals.filter(([start, end]) => code.slice(start, end).includes('\n'));
  return code.replaceAll(/^[ \t]+/gm, (text, index) =>
    spanning.some(([start, end]) => start < index && index < end) ? text : '',
  );
}
