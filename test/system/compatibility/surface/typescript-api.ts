/** What a TypeScript program can use of a built package: exports, their members, and the fields of arguments and results. */
import ts from 'typescript';
import { Surface } from './surface.js';

/** How far fields of fields are followed. Types that lie deeper are exported themselves, or are recursive. */
const DEPTH_MAX = 3;

export interface ApiEntryPoint {
  readonly name: string;
  readonly declarationFile: string;
  /** Whether only the exported names count, and not their members. */
  readonly isNamesOnly: boolean;
}

/** The surface of each entry point, by its name. */
export function readTypescriptApis(entryPoints: readonly ApiEntryPoint[]): Map<string, Surface> {
  const program = ts.createProgram(
    entryPoints.map(({ declarationFile }) => declarationFile),
    { module: ts.ModuleKind.NodeNext, target: ts.ScriptTarget.ESNext, strict: true, types: [] },
  );
  return new Map(entryPoints.map((entryPoint) => [entryPoint.name, new ApiReader(program).read(entryPoint)]));
}

const isOurs = (node: ts.Node): boolean => !node.getSourceFile().fileName.includes('/node_modules/');

const isHidden = (node: ts.Declaration): boolean =>
  (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0;

class ApiReader {
  readonly #program: ts.Program;
  readonly #checker: ts.TypeChecker;
  readonly #surface = new Surface();
  readonly #containers = new Set<ts.Type>();

  constructor(program: ts.Program) {
    this.#program = program;
    this.#checker = program.getTypeChecker();
  }

  read({ declarationFile, isNamesOnly }: ApiEntryPoint): Surface {
    const checker = this.#checker;
    const file = this.#program.getSourceFile(declarationFile);
    const module = file === undefined ? undefined : checker.getSymbolAtLocation(file);
    if (module === undefined) throw new Error(`${declarationFile} is missing: run npm run build`);
    // The type of a module has only what exists at run time, unlike its list of exports.
    const values = new Set(
      checker
        .getTypeOfSymbol(module)
        .getProperties()
        .map(({ name }) => name),
    );
    for (const exported of checker.getExportsOfModule(module)) {
      const { name } = exported;
      const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
      if (symbol.flags & ts.SymbolFlags.Type) this.#surface.add(name, ['(type)']);
      if (values.has(name)) this.#surface.add(name, ['(value)']);
      if (isNamesOnly) continue;
      if (symbol.flags & ts.SymbolFlags.Type) this.#visit(name, checker.getDeclaredTypeOfSymbol(symbol), 0);
      if (values.has(name)) this.#visit(name, checker.getTypeOfSymbol(symbol), 0);
    }
    return this.#surface;
  }

  #visit(owner: string, type: ts.Type, depth: number): void {
    const checker = this.#checker;
    if (type.isUnion()) {
      for (const part of type.types) this.#visit(owner, part, depth);
      return;
    }
    if (type.isStringLiteral() && /^\S+$/.test(type.value) && depth === 0)
      this.#surface.add(owner, [`'${type.value}'`]);
    if (depth >= DEPTH_MAX || !(type.flags & (ts.TypeFlags.Object | ts.TypeFlags.Intersection))) return;
    // A class is listed once, under its own name.
    if (depth > 0 && (type.getSymbol()?.flags ?? 0) & ts.SymbolFlags.Class) return;
    const contents = this.#contentsOf(type);
    if (contents !== undefined) {
      // A recursive type such as JSON contains itself.
      if (this.#containers.has(type)) return;
      this.#containers.add(type);
      this.#visit(owner, contents, depth);
      this.#containers.delete(type);
      return;
    }
    for (const signature of [...type.getCallSignatures(), ...type.getConstructSignatures()]) {
      signature.parameters.forEach((parameter, index) => {
        this.#surface.add(owner, [`(${index + 1})`]);
        this.#visit(`${owner}(${index + 1})`, checker.getTypeOfSymbol(parameter), depth + 1);
      });
      this.#visit(`${owner}()`, signature.getReturnType(), depth + 1);
    }
    for (const property of type.getProperties()) {
      const declaration = property.declarations?.[0];
      if (declaration === undefined || !isOurs(declaration) || isHidden(declaration)) continue;
      const name = checker.symbolToString(property);
      if (name.startsWith('#')) continue;
      this.#surface.add(owner, [name]);
      this.#visit(`${owner}.${name}`, checker.getTypeOfSymbol(property), depth + 1);
    }
  }

  /** The element type of an array, a promise or an iterable. */
  #contentsOf(type: ts.Type): ts.Type | undefined {
    const isContainer = /^(?:(?:Readonly)?Array|Promise|AsyncIterable|AsyncGenerator)$/.test(
      type.getSymbol()?.name ?? '',
    );
    return isContainer ? this.#checker.getTypeArguments(type as ts.TypeReference)[0] : undefined;
  }
}
