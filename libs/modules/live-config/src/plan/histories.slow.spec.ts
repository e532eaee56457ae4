/**
 * Random histories of commits, reverts, renames, overlays, edits, emergencies and rollbacks, judged by git. The model is a file with one key
 * on each line, merged by `git merge-file`. Corral must end on the model's values, and refuse exactly where the model has a conflict.
 */
import { SCOPE } from '@corral/live-config/testing';
import { afterAll, expect, it } from '@jest/globals';
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { MergeOptions, ReleaseRequest } from '../records/types.js';
import { stage, store } from '../store-stage.fake.js';
import { hasChanges, plannedRelease } from '../store/planning/planner.js';
import { InvalidInputError } from '../values/errors.js';
import { placedKeysOf } from './merge-keys.js';

const SEEDS = Number(process.env['HISTORIES'] ?? 12);
const STEPS = 40;
const KEYS = ['admins', 'db.host', 'db.port', 'flags.beta', 'ttl'];
const SHARED_KEYS = ['hosts', 'zone'];
/** Each source has a key that never changes, because one that loses all its keys is taken for another. */
const ALL_KEYS = [...KEYS, ...SHARED_KEYS, 'web', 'shared', 'overlay'];

/** The values as JSON, by key. */
type Lines = Readonly<Record<string, string | undefined>>;
type Document = 'eu' | 'main';
type Documents = Readonly<Record<Document, Lines>>;

const folder = mkdtempSync(join(tmpdir(), 'corral-histories-'));
afterAll(() => rmSync(folder, { recursive: true }));

/** Returns git's merge, with the present side of each conflict. A comment above each key keeps git from joining neighbours. */
function gitMerge(present: Lines, ancestor: Lines, incoming: Lines): { merged: Lines; conflicts: string[] } {
  for (const [name, lines] of Object.entries({ present, ancestor, incoming })) {
    const text = ALL_KEYS.map((key) => `# ${key}\n${lines[key] === undefined ? '' : `${key}=${lines[key]}\n`}`);
    writeFileSync(join(folder, name), text.join(''));
  }
  const args = ['merge-file', '--stdout', '--diff3', 'present', 'ancestor', 'incoming'];
  const { error, stdout } = spawnSync('git', args, { cwd: folder, encoding: 'utf8' });
  if (error !== undefined) throw error;
  const sections = stdout
    .split(/^# /mu)
    .slice(1)
    .map((section) => section.split('\n'));
  expect(sections).toHaveLength(ALL_KEYS.length);
  const conflicts = sections.filter(([, first]) => first!.startsWith('<<<<<<<')).map(([key]) => key!);
  const merged = sections.map(([key, line]) => [
    key,
    conflicts.includes(key!) ? present[key!] : line!.slice(key!.length + 1) || undefined,
  ]);
  return { merged: Object.fromEntries(merged) as Lines, conflicts };
}

const differing = (one: Lines, other: Lines): string[] => ALL_KEYS.filter((key) => one[key] !== other[key]);
const pick = (lines: Lines, keys: readonly string[]): Lines => Object.fromEntries(keys.map((key) => [key, lines[key]]));
const hasParts = (key: string): boolean => ['admins', 'flags.beta', 'hosts'].includes(key);

function treeOf(lines: Lines): object {
  const tree: Record<string, unknown> = {};
  for (const key of ALL_KEYS.filter((each) => lines[each] !== undefined)) {
    const [section = '', name] = key.split('.');
    const value: unknown = JSON.parse(lines[key]!);
    tree[section] = name === undefined ? value : { ...(tree[section] as object), [name]: value };
  }
  return tree;
}

interface Source {
  readonly document: Document;
  readonly keys: readonly string[];
  readonly isFolder: boolean;
  name: string;
  /** The versions of the file that were published, the last one last. */
  readonly commits: Lines[];
}

interface Release {
  readonly documents: Documents;
  /** The source that has made it, and the keys that it has changed. */
  readonly change?: { readonly source: Source; readonly keys: readonly string[] } | undefined;
  /** The releases of sources that are not in effect after it, each with the values that replaced it. */
  readonly undone: ReadonlyMap<number, { readonly by: number; readonly restored: Documents }>;
}

class History {
  readonly log: string[] = [];
  readonly releases: Release[] = [{ documents: { main: {}, eu: {} }, undone: new Map() }];
  readonly sources: readonly Source[];
  /** For each release that a commit has repeated, the newest release at that time. */
  readonly #repeatedAt = new Map<number, number>();
  #random: number;

  constructor(seed: number) {
    this.#random = seed * 7919;
    this.sources = [
      { document: 'main', keys: KEYS, isFolder: seed % 2 === 0, name: 'web', commits: [] },
      { document: 'main', keys: SHARED_KEYS, isFolder: false, name: 'shared', commits: [] },
      { document: 'eu', keys: KEYS, isFolder: false, name: 'overlay', commits: [] },
    ];
  }

  below(count: number): number {
    this.#random = (this.#random * 48_271) % 2_147_483_647;
    return this.#random % count;
  }

  oneOf<T>(items: readonly T[]): T {
    return items[this.below(items.length)]!;
  }

  /** There are few values, so that two sides often agree. */
  valueOf(key: string): string | undefined {
    const n = this.below(5);
    if (n === 0) return undefined;
    if (key === 'flags.beta') return JSON.stringify({ state: 'ENABLED', variants: { a: n }, defaultVariant: 'a' });
    return JSON.stringify(hasParts(key) ? ['ann', `user-${n}`] : n);
  }

  get last(): Release {
    return this.releases.at(-1)!;
  }

  /** No change makes no release. The model has no layout, so where only that may have changed, it follows Corral. */
  async #release(documents: Documents, more: Partial<Release> = {}, mayChangeLayout = false): Promise<void> {
    const hasChange = (['main', 'eu'] as const).some(
      (id) => differing(documents[id], this.last.documents[id]).length > 0,
    );
    if (hasChange || (mayChangeLayout && (await stage.run(store.status(SCOPE))).release === this.releases.length))
      this.releases.push({ undone: this.last.undone, ...more, documents });
  }

  async #send(source: Source, lines: Lines, options: MergeOptions): Promise<void> {
    const profile = source.document === 'eu' ? 'eu' : undefined;
    const document = { name: 'main', profile, format: 'json', content: JSON.stringify(treeOf(lines)) } as const;
    if (!source.isFolder) {
      const file = `checkout-${this.below(1000)}/${source.name}`;
      await stage.run(store.publish({ scope: SCOPE, changes: [document], file, ...options }));
      return;
    }
    const desired = { application: SCOPE.application, documents: [document] };
    const request = { namespace: SCOPE.namespace, scopes: [desired], source: source.name, ...options };
    const [plan] = (await stage.run(store.plan(request))).scopes;
    if (plan?.errors[0] !== undefined) throw new InvalidInputError('plan', plan.errors[0]);
    if (plan === undefined || !(hasChanges(plan) || plan.news)) return;
    const origin = { plan: 'p', name: source.name };
    await stage.run(store.publish({ ...plannedRelease(plan, desired), source: origin, ...options }));
  }

  /** Returns the undone releases that these keys repeat. */
  #repeatedBy(source: Source, keys: readonly string[]): number[] {
    const changeOf = (release: number): NonNullable<Release['change']> => this.releases[release]!.change!;
    const found = [...this.last.undone]
      .filter(([release, { by }]) => changeOf(release).source === source && by > (this.#repeatedAt.get(release) ?? 0))
      .map(([release]) => release)
      .filter((release) => changeOf(release).keys.some((key) => keys.includes(key)));
    const all = new Set([...keys, ...found.flatMap((release) => changeOf(release).keys)]);
    return all.size > keys.length ? this.#repeatedBy(source, [...all]) : found;
  }

  async commit(source: Source, lines: Lines, options: MergeOptions = {}): Promise<void> {
    this.log.push(`commit ${source.name} ${JSON.stringify([treeOf(lines), options])}`);
    const [supplied, present] = [source.commits.at(-1) ?? {}, this.last.documents[source.document]];
    const repeated = this.#repeatedBy(source, differing(supplied, lines)).sort((a, b) => b - a);
    const ancestor = { ...supplied };
    // The keys of a repeated change count as changed in the file, and as unchanged on the other side unless a person has edited them.
    for (const release of repeated) {
      const restored = this.last.undone.get(release)!.restored[source.document];
      for (const key of this.releases[release]!.change!.keys)
        ancestor[key] = [restored[key], supplied[key]].includes(present[key]) ? present[key] : 'undone';
    }
    const { conflicts: contested, merged } = gitMerge(present, ancestor, lines);
    // This is the one exception to git: the file's new value wins for a simple key.
    const conflicts = contested.filter((key) => hasParts(key) || lines[key] === undefined);
    const keep = conflicts.filter(() => this.below(2) === 0);
    const taken = contested.filter((key) => !keep.includes(key));
    for (const key of conflicts)
      await expect(
        this.#send(source, lines, { ...options, take: conflicts.filter((each) => each !== key) }),
      ).rejects.toThrow(`conflict: ${key} in`);
    await this.#send(source, lines, { ...options, keep, take: conflicts.filter((key) => !keep.includes(key)) });
    source.commits.push(lines);
    for (const release of repeated) this.#repeatedAt.set(release, this.releases.length - 1);
    const result = { ...merged, ...pick(lines, taken) };
    const change = { source, keys: differing(present, result) };
    await this.#release(
      { ...this.last.documents, [source.document]: result },
      { change },
      differing(supplied, lines).length > 0,
    );
  }

  /** The second file of `main` tries to set a key of the first, which is an overlay in the wrong document. */
  async overlayInOneDocument(): Promise<void> {
    const [web, shared] = this.sources as [Source, Source];
    this.log.push('overlay in one document');
    const lines = { ...shared.commits.at(-1), web: 'false' };
    await expect(this.#send(shared, lines, {})).rejects.toThrow(`in the source ${web.name}`);
  }

  async edit({ document, keys }: Source, more: Partial<ReleaseRequest>): Promise<void> {
    const name = this.oneOf(keys);
    const text = this.valueOf(name);
    const present = this.last.documents[document];
    if (text === undefined && present[name] === undefined) return;
    this.log.push(`set ${name}=${text} in ${document} ${JSON.stringify(more)}`);
    const value = text === undefined ? { unset: true } : { text, type: 'json' as const };
    const edits = [{ name, document: 'main', profile: document === 'eu' ? 'eu' : undefined, ...value }];
    await stage.run(store.publish({ scope: SCOPE, changes: [], edits, ...more }));
    await this.#release({ ...this.last.documents, [document]: { ...present, [name]: text } });
  }

  async rollBack(target: number): Promise<void> {
    this.log.push(`rollback ${target}`);
    await stage.run(store.rollback(SCOPE, target));
    const { documents } = this.releases[target]!;
    const undone = new Map(this.releases[target]!.undone);
    for (const [release, { change }] of this.releases.entries())
      if (release > target && change !== undefined)
        undone.set(release, { by: this.releases.length, restored: documents });
    await this.#release(documents, { undone }, true);
  }

  async revert(release: number): Promise<void> {
    this.log.push(`revert ${release}`);
    const [before, after] = [this.releases[release - 1]!, this.releases[release]!];
    const [main, eu] = (['main', 'eu'] as const).map((id) =>
      gitMerge(this.last.documents[id], after.documents[id], before.documents[id]),
    );
    const reverting = stage.run(store.revert(SCOPE, release));
    if (main!.conflicts.length + eu!.conflicts.length > 0)
      return expect(reverting).rejects.toThrow('cannot be reverted');
    await reverting;
    const documents = { main: main!.merged, eu: eu!.merged };
    const undone = new Map(this.last.undone);
    if (after.change !== undefined) undone.set(release, { by: this.releases.length, restored: documents });
    await this.#release(documents, { undone });
  }

  async step(): Promise<void> {
    const source = this.oneOf([...this.sources, ...Array<Source>(3).fill(this.sources[0]!)]);
    const [action, file] = [this.below(20), source.commits.at(-1)!];
    // The first three releases have created the documents.
    const recent = Math.max(3, this.releases.length - 2 - this.below(3));
    const keys = [this.oneOf(source.keys), this.oneOf(source.keys)];
    const changed = { ...file, ...Object.fromEntries(keys.map((key) => [key, this.valueOf(key)])) };
    if (action < 7) return this.commit(source, changed);
    if (action === 7) return this.commit(source, file);
    if (action === 8) return this.commit(source, source.commits.at(-2) ?? file);
    if (action === 9) {
      const renamedFrom = source.name;
      source.name = `name-${this.log.length}`;
      return this.commit(source, changed, { renamedFrom });
    }
    if (action === 10) return this.overlayInOneDocument();
    if (action < 15) return this.edit(source, action < 13 ? {} : { emergency: 'incident' });
    if (action < 18) return this.rollBack(recent);
    // A revert of a rollback or of a revert has an example of its own.
    const candidate = this.releases[recent + 1];
    if (candidate?.undone === this.releases[recent]!.undone && !this.last.undone.has(recent + 1))
      await this.revert(recent + 1);
  }
}

async function storedLines(profile: string | undefined): Promise<Lines> {
  const { content } = await stage.run(store.getDocument(SCOPE, { name: 'main', profile }));
  const keys = placedKeysOf(JSON.parse(content) as Record<string, never>);
  return Object.fromEntries(ALL_KEYS.map((key) => [key, JSON.stringify(keys.get(key)?.value)]));
}

it.each(Array.from({ length: SEEDS }, (_, i) => i + 1))('ends on the values that git merges: seed %i', async (seed) => {
  const history = new History(seed);
  for (const source of history.sources) {
    const lines = Object.fromEntries(source.keys.map((key) => [key, history.valueOf(key)]));
    await history.commit(source, { ...lines, [source.name]: 'true' });
  }
  for (let step = 0; step < STEPS; step += 1) {
    const failure = await history.step().then(() => undefined, String);
    const { release } = await stage.run(store.status(SCOPE));
    const actual = {
      failure,
      main: treeOf(await storedLines(undefined)),
      eu: treeOf(await storedLines('eu')),
      release,
    };
    const { eu, main } = history.last.documents;
    const expected = { failure: undefined, main: treeOf(main), eu: treeOf(eu), release: history.releases.length - 1 };
    // The log is among the differences, so that a failure shows its history.
    expect({ ...actual, log: isDeepStrictEqual(actual, expected) ? [] : history.log }).toEqual({
      ...expected,
      log: [],
    });
    history.log.push(`-> release ${release}`);
  }
});
