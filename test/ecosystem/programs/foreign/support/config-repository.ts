/** Generates directories for a Spring Cloud Config server, with few keys so that files override each other often. */
import type { Prng } from '../../../../harness/prng.js';

export const APPLICATIONS = ['till', 'order', 'order-history'];
export const PROFILES = ['dev', 'prod', 'eu'];

const KEYS = ['port', 'name', 'db.url', 'db.pool.max', 'db.pool.min', 'log.level', 'codes.200', 'switch.on'];
const LISTS = ['hosts', 'db.replicas'];
/** Many of these scalars mean something else in YAML 1.1 than in 1.2. */
const SCALARS = [
  ...'a b live 1 42 -7 true False off On yes NO y 010 08 0x1F 0o17 0b11 1_000 1:30 1:30.5 0:30 1e3 1.0 1.10 .5 +1'.split(
    ' ',
  ),
  ...'.inf -.inf .nan ~ null 2027-01-31 12345678901234567890 0.1234567890123456789 1.2.3 00 0_ 1e400 "010" \'off\''.split(
    ' ',
  ),
  '"two\\nlines"',
  '!!str 010',
  'two words',
];
const TEXTS = [
  'a',
  'live',
  '81',
  'off',
  '010',
  '',
  'two words ',
  'a=b',
  'C:\\\\dir',
  '\\u00fc',
  'one \\\n  line',
  '# no comment',
];
const EXPRESSIONS = [...PROFILES, ...PROFILES, 'dev,eu', 'dev, prod', 'prod | eu'];
/** Documents may be unable to express these. */
const HARD_EXPRESSIONS = ['!prod', '!dev & !eu', 'prod & eu'];

export interface Repository {
  /** Texts by path. */
  readonly files: ReadonlyMap<string, string>;
  /** Whether the import may stop, because the repository has something that Corral cannot express. */
  readonly mayStop: boolean;
  /** Whether one document may write a list in two ways, which the import refuses. */
  readonly mayMixSpellings: boolean;
}

export function generateRepository(prng: Prng): Repository {
  const files = new Map<string, string>();
  const mayStop = prng.chance(0.2);
  const layout = prng.pick([
    [''],
    [''],
    ['', '{application}'],
    ['{application}'],
    ['', '{profile}'],
    ['', '{application}', '{profile}'],
  ]);
  for (let count = prng.between(4, 16); count > 0; count -= 1) {
    const application = prng.pick(APPLICATIONS);
    const profile = prng.pick(PROFILES);
    const folder = prng.pick(layout);
    const isOfProfile = prng.chance(0.45);
    const stem = `${prng.chance(0.35) ? 'application' : application}${isOfProfile ? `-${prng.chance(0.15) && folder !== '{profile}' ? 'default' : profile}` : ''}`;
    const ending = prng.pick(['yml', 'yml', 'yaml', 'properties']);
    const isDivided = !isOfProfile && folder !== '{profile}' && prng.chance(0.5);
    const expressions = mayStop ? [...EXPRESSIONS, ...HARD_EXPRESSIONS] : EXPRESSIONS;
    const activations = [
      undefined,
      ...Array.from({ length: isDivided ? prng.between(1, 3) : 0 }, () =>
        prng.chance(0.8) ? prng.pick(expressions) : undefined,
      ),
    ];
    const text =
      ending === 'properties'
        ? activations
            .map((activation) => properties(prng, activation))
            .join(prng.pick(['#---\n', '!---\n', '\n#--- \n\n', '! next\n#---\n']))
        : activations
            .map((activation) => yaml(prng, activation))
            .join(prng.pick(['---\n', '\n--- # next\n', '...\n---\n']));
    const path = `${folder.replace('{application}', application).replace('{profile}', profile)}/${stem}.${ending}`;
    files.set(path.replace(/^\//u, ''), prng.chance(0.15) ? text.replaceAll('\n', '\r\n') : text);
  }
  return { files, mayStop, mayMixSpellings: [...files.values()].some(mayMixSpellings) };
}

/** A comment after a separator joins two documents, which may then write one list both with indexes and with commas. */
const mayMixSpellings = (text: string): boolean =>
  /^[#!]---\s+# about/mu.test(text) && LISTS.some((key) => text.includes(`${key}[`) && text.includes(`${key}=`));

const someOf = (prng: Prng, keys: readonly string[], min: number, max: number): string[] =>
  prng.shuffled(keys).slice(0, prng.between(min, max));

function properties(prng: Prng, activation: string | undefined): string {
  const lines = someOf(prng, KEYS.slice(0, 6), 1, 4).map(
    (key) => `${key}${prng.pick(['=', ' = ', ': '])}${prng.pick(TEXTS)}`,
  );
  for (const key of someOf(prng, LISTS, 0, 1))
    lines.push(prng.pick([`${key}[0]=p`, `${key}[0]=p\n${key}[1]=q`, `${key}[]=p, q,r`, `${key}=p,q`]));
  if (activation !== undefined)
    lines.splice(prng.below(lines.length + 1), 0, `spring.config.activate.on-profile=${activation}`);
  // A comment next to a separator cancels it.
  const lead = activation === undefined && prng.chance(0.2) ? '# about\n' : '';
  return `${lead}${lines.join('\n')}\n`;
}

interface Tree {
  [key: string]: Tree | string;
}

function yaml(prng: Prng, activation: string | undefined): string {
  const tree: Tree = {};
  const put = (name: string, value: string, isDotted = prng.chance(0.3)): void => {
    const steps = isDotted ? [name] : name.split('.');
    const parent = steps.slice(0, -1).reduce((at, step) => (at[step] ??= {}) as Tree, tree);
    parent[steps.at(-1)!] = value;
  };
  const scalar = (): string => prng.pick(SCALARS);
  const entries = [
    // Only string keys are written with dots, because Spring gives other dotted keys another name.
    ...someOf(prng, KEYS, 1, 5).map(
      (key) => () => put(key, prng.chance(0.05) ? '' : scalar(), KEYS.indexOf(key) < 6 && prng.chance(0.3)),
    ),
    ...someOf(prng, LISTS, 0, 1).map(
      (key) => () =>
        put(key, prng.pick([`[${scalar()}]`, `[${scalar()}, ${scalar()}]`, `[{host: ${scalar()}}]`, '[]'])),
    ),
    ...(activation === undefined
      ? []
      : [
          () =>
            put(
              'spring.config.activate.on-profile',
              activation.includes(',') && prng.chance(0.3) ? `[${activation}]` : `"${activation}"`,
            ),
        ]),
    ...(prng.chance(0.2) ? [() => put('spring.main.banner-mode', 'off')] : []),
  ];
  for (const add of prng.shuffled(entries)) add();
  return (
    linesOf(tree, '', prng) +
    (prng.chance(0.15) ? 'base: &base {size: 010, mode: a}\ncache:\n  <<: *base\n  mode: off\n' : '')
  );
}

function linesOf(tree: Tree, indent: string, prng: Prng): string {
  return Object.entries(tree)
    .map(([key, value]) =>
      typeof value === 'string'
        ? `${indent}${key}: ${value}${prng.chance(0.1) ? ' # note' : ''}\n`
        : `${indent}${key}:\n${linesOf(value, `${indent}  `, prng)}`,
    )
    .join('');
}
