/** One page for each library, from the declarations and doc comments that the compiler has emitted. */
import { join } from 'node:path';
import ts from 'typescript';
import { repositoryRoot } from '../../../harness/repository.js';
import { codeBlock, linkTo, paragraphs } from './markdown.js';

export const LIBRARIES = [
  'sdk',
  'nest',
  'registry',
  'live-config',
  'failover',
  'sharding',
  'recipes',
  'client',
  'api',
  'platform-client',
  'agent',
];

const SECTIONS = ['Classes', 'Functions and constants', 'Types', 'Errors'] as const;

const entryPoints = (library: string): string[] =>
  ['index.d.ts', ...(['nest', 'sdk'].includes(library) ? ['test-kit/index.d.ts'] : [])].map((file) =>
    join(repositoryRoot(), 'node_modules/@corral', library, 'dist', file),
  );

let program: ts.Program | undefined;

export function libraryReference(library: string): string {
  const compiled = (program ??= ts.createProgram(LIBRARIES.flatMap(entryPoints), {
    module: ts.ModuleKind.NodeNext,
    noLib: true,
    types: [],
  }));
  const checker = compiled.getTypeChecker();
  const entries = entryPoints(library)
    .flatMap((file) => checker.getExportsOfModule(checker.getSymbolAtLocation(compiled.getSourceFile(file)!)!))
    .filter(isDocumented)
    .map((exported) => ({
      name: exported.name,
      symbol: exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported,
    }))
    .filter(({ symbol }) => isDocumented(symbol))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const sections = SECTIONS.map((title) => ({
    title,
    members: entries.filter(({ symbol }) => sectionOf(symbol) === title),
  })).filter(({ members }) => members.length > 0);
  return paragraphs([
    ...sections.map(({ members, title }) => `**${title}:** ${members.map(({ name }) => linkTo(name)).join(', ')}`),
    ...sections.flatMap(({ members, title }) => [
      `## ${title}`,
      ...members.map(({ name, symbol }) => entryText(name, symbol)),
    ]),
  ]);
}

/** The types that repeat the HTTP reference are left out. */
const isDocumented = ({ declarations = [] }: ts.Symbol): boolean =>
  declarations.some((node) => !node.getSourceFile().fileName.endsWith('/openapi.d.ts'));

function sectionOf({ flags, name }: ts.Symbol): (typeof SECTIONS)[number] {
  if (flags & ts.SymbolFlags.Class) return name.endsWith('Error') ? 'Errors' : 'Classes';
  return flags & ts.SymbolFlags.Value ? 'Functions and constants' : 'Types';
}

function entryText(name: string, { declarations = [] }: ts.Symbol): string {
  const nodes = declarations.map((node) => (ts.isVariableDeclaration(node) ? node.parent.parent : node));
  const code = nodes
    .map((node) => publicText(node).replace(/^(?:export )?(?:declare )?/, ''))
    .join('\n')
    .replaceAll(/^ *(?:#private|private .*);\n/gm, '')
    .replaceAll(/import\("[^"]*"\)\./g, '')
    .replaceAll('readonly ', '');
  return paragraphs([`### ${name}`, ...declarations.map(commentOf), codeBlock('typescript', code)]);
}

/** A declaration without its internal members. */
function publicText(node: ts.Node): string {
  const members: readonly ts.Node[] =
    ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node) ? node.members : [];
  return members
    .filter((member) => ts.getJSDocTags(member).some(({ tagName }) => tagName.text === 'internal'))
    .reduce((text, member) => text.replace(member.getFullText(), ''), node.getText());
}

/** CI compiles `ts` blocks, so only an example with its imports stays one. */
function commentOf(node: ts.Node): string | undefined {
  return ts
    .getJSDocCommentsAndTags(node)
    .at(-1)
    ?.getText()
    .replaceAll(/^\/\*\*|\*\/$|^ *\*(?!\/) ?/gm, '')
    .replaceAll(/\s*@example\s+(?![\s`])([^]*)/g, (_all, example: string) => `\n\n${codeBlock('ts', example)}`)
    .replaceAll(/\s*@example\n/g, '\n\n')
    .replaceAll(/^```ts\n(?!import )/gm, '```typescript\n')
    .replaceAll(/\s*@throws /g, '\n\nThrows ')
    .replaceAll(/\s*@returns /g, '\n\nReturns ')
    .trim();
}
