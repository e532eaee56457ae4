/** Finds the names on a generated page of the reference. A member is listed after its owner, as in `nest: CorralModule > forRoot`. */

interface Syntax {
  /** Matches a line that begins a section. Its first group is a name, and owns the members that follow. */
  readonly owner: RegExp;
  /** The first group of each match is a member. */
  readonly members: readonly RegExp[];
}

const LIBRARY: Syntax = {
  owner: /^### (\w+)$/,
  members: [/^(?: {4})+(?:(?:static|get|set|protected|abstract) )*(?!constructor)([A-Za-z]\w*)\??[(:<]/g],
};

const SYNTAXES: Readonly<Record<string, Syntax>> = {
  alerts: { owner: /^## (Corral\w+)$/, members: [] },
  cli: {
    owner: /^(?:\*\*`|## )(corral(?: [a-z][\w-]*)+|Connection options)/,
    members: [/^- `(?:-\w, )?(--[\w-]+)/g, /^- `(-\w)\b/g, /\[(CORRAL_\w+)\]/g],
  },
  grpc: { owner: /^(?:message|service|enum) (\w+)/, members: [/^ +rpc (\w+)/g, /^(?! *\/\/).*?(\w+ = \d+)/g] },
  http: {
    owner: /^### (\w+)$/,
    members: [/^`([A-Z]+ \/\S*)`$/g, /^\| (?:(?:\w+ )? ?\| )?(?:\*\*)?`([^`]+)`(?:\*\*)? \|/g],
  },
  metrics: { owner: /^\| `(\w+)`/, members: [/^\| `\w+` \| (\w+) \|/g] },
};

export function namesOn(page: string, text: string): Set<string> {
  const lines = text.split('\n');
  const names = page === 'settings' ? settingsIn(lines) : namesIn(lines, SYNTAXES[page] ?? LIBRARY);
  return new Set(names.map((name) => `${page}: ${name}`));
}

/** A field still exists if it has moved into a new type that its owner extends or contains. Returns such fields under their owners. */
export function movedNamesOn(page: string, text: string, released: ReadonlySet<string>): string[] {
  if (page in SYNTAXES) return [];
  const sections = new Map(text.split(/^(?=### \w+$)/m).map((each) => [/^### (\w+)/.exec(each)?.[1] ?? '', each]));
  const newTypesIn = (section: string): string[] =>
    (
      /^```typescript$[^]*?^```$/m
        .exec(section)?.[0]
        .replaceAll(/^ *\/?\*.*$/gm, '')
        .match(/\b[A-Z]\w+/g) ?? []
    ).filter((type) => sections.has(type) && !released.has(`${page}: ${type}`));
  return [...sections].flatMap(([owner, section]) => {
    const types = new Set(newTypesIn(section));
    for (const type of types) for (const inner of newTypesIn(sections.get(type)!)) types.add(inner);
    return [...types]
      .flatMap((type) => namesIn(sections.get(type)!.split('\n'), LIBRARY))
      .flatMap((name) => (name.includes(' > ') ? `${page}: ${owner} > ${name.split(' > ')[1]}` : []));
  });
}

function namesIn(lines: readonly string[], syntax: Syntax): string[] {
  let owner: string | undefined;
  return lines.flatMap((line) => {
    owner = syntax.owner.exec(line)?.[1] ?? owner;
    const members = syntax.members.flatMap((pattern) => Array.from(line.matchAll(pattern), ([, name]) => name));
    return owner === undefined ? [] : [owner, ...members.map((name) => `${owner} > ${name}`)];
  });
}

/** The page shows YAML, in which an example is commented out, and names the keys of a `zoo.cfg` in brackets. */
function settingsIn(lines: readonly string[]): string[] {
  const path: string[] = [];
  return lines.flatMap((line) => {
    const [, indent = '', key] = /^( *)(?:# )?([a-z]\w*):(?: |$)/.exec(line) ?? [];
    if (key === undefined) return /^ *#.*\[([\w., ]+)\]$/.exec(line)?.[1]?.split(', ') ?? [];
    path.splice(indent.length / 2, Infinity, key);
    return path.join('.');
  });
}
