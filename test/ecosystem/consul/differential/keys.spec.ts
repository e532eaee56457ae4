/** Seeded writes and reads of keys get the same answers from both servers, and move the same indexes. */
import { seeded } from '@corral/client/testing';
import { expect, it } from '@jest/globals';
import { setTimeout as sleep } from 'node:timers/promises';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { needsConsulTools } from '../tools.js';
import { BothServers } from './both-servers.js';

const SEEDS = Array.from({ length: Number(process.env['CORRAL_CONSUL_SEEDS'] ?? 3) }, (_, index) => index + 1);
const STEPS = 250;
/** A blocking query gives no sign that it has arrived, or that it will not wake, so the test waits this long for either. */
const SETTLE_MS = 300;

const KEYS = [
  ...['foo', 'shop', 'shop/', 'shop/rate', 'shop/application/region', 'shop/cart/a', 'shop/till.yml', 'shop/till,eu/a'],
  ...['', 'a', 'data', 'db', 'db/', 'db/host', 'db.host', 'grüß 😀', 'grüß \uff21'].map((end) => `shop/till/${end}`),
];
const PREFIXES = ['', 'sho', 'shop/', 'shop/application/', 'shop/till', 'shop/till/', 'shop/till/db', 'shop/till/db/'];
const VALUES = ['', '1.10', 'a: 1\n', 'a: [', 'a=1', '{encrypt}x', '\xff\x00', '\xef\xbb\xbf \\\n'].map((text) =>
  Buffer.from(text, 'latin1'),
);
const FLAGS = ['0', '0', '7', '18446744073709551615'];
const VERBS = 'set set cas delete delete-cas delete-tree get get-or-empty get-tree check-index check-not-exists'.split(
  ' ',
);

interface Reply {
  readonly status: number;
  readonly index: bigint;
  readonly text: string;
}

/** This client talks to one server. It numbers the indexes of keys in the order in which they appear, so that both servers' can be compared. */
class Side {
  readonly #numbers = new Map([['0', 0]]);
  /** Every `ModifyIndex` that a list has shown, by key. */
  readonly #history = new Map<string, string[]>();
  readonly #listed = new Map<string, Reply>();

  constructor(
    private readonly address: string,
    private readonly isConsul = false,
  ) {}

  async send(path: string, method = 'GET', body?: Buffer | string): Promise<Reply> {
    const response = await fetch(`http://${this.address}/v1/${path}`, { method, body: body ?? null });
    const text = Buffer.from(await response.arrayBuffer()).toString('latin1');
    return { status: response.status, index: BigInt(response.headers.get('x-consul-index') ?? 0), text };
  }

  /** Returns the newest index of a key if `age` is 0, the one before if it is 1, and 0 if there is none. */
  indexOf(key: string, age: number): string {
    return this.#history.get(Buffer.from(key).toString('latin1'))?.at(-1 - age) ?? '0';
  }

  /** The next read of each path is not compared with the last one. */
  forgetReads(): void {
    this.#listed.clear();
  }

  comparable({ status, text }: Reply): string {
    const numbered = text.replaceAll(/(?<="(?:Create|Modify)Index":|modify index | != )\d+/g, (index) => {
      if (!this.#numbers.has(index)) this.#numbers.set(index, this.#numbers.size);
      return `#${this.#numbers.get(index)}`;
    });
    // Outside a transaction, Corral words its errors differently, so only the status is compared.
    return status >= 400 && status !== 409 ? `${status}` : `${status} ${numbered}`;
  }

  async everything(): Promise<string> {
    const reply = await this.send('kv/?recurse');
    for (const [, key = '', index = ''] of reply.text.matchAll(/"Key":"([^"]*)".*?"ModifyIndex":(\d+)/g)) {
      const indexes = this.#history.get(key) ?? [];
      this.#history.set(key, indexes.at(-1) === index ? indexes : [...indexes, index]);
    }
    return this.comparable(reply);
  }

  /**
   * Reads a path, and tells how its index has moved since the last time. While nothing is found, Consul shows the index of its whole
   * store, which wakes no query, so that is not compared.
   */
  async read(path: string): Promise<string> {
    const [before, reply] = [this.#listed.get(path), await this.send(path)];
    this.#listed.set(path, reply);
    const isEmpty = (each: Reply): boolean => each.status === 404 || each.text === '[]';
    const isCompared = before !== undefined && !(isEmpty(before) && isEmpty(reply));
    // If a recursive delete of a shorter prefix empties a list, Consul lets its index fall and wakes no query. Corral's must rise.
    const mayFall = this.isConsul && /recurse|keys/.test(path) && isEmpty(reply);
    const move = isCompared ? (mayFall ? 1 : Math.sign(Number(reply.index - before.index))) : 'unknown';
    return `${this.comparable(reply)}, moved ${move}, is ModifyIndex ${!path.includes('recurse') && reply.text.endsWith(`:${reply.index}}]`)}`;
  }
}

/**
 * Whether a transaction deletes a key that it has set. Its answer then has an index that no reader can ever see. Consul takes a new one for
 * that, while Corral makes no release, and so has no new index, if nothing has changed in the end.
 */
function setsAndDeletes([path, , body]: ReturnType<Write>): boolean {
  const operations = path === 'txn' ? (JSON.parse(String(body)) as { KV: { Verb: string; Key: string } }[]) : [];
  return operations.some(
    ({ KV: set }, at) =>
      ['set', 'cas'].includes(set.Verb) &&
      operations
        .slice(at + 1)
        .some(
          ({ KV: { Key, Verb } }) =>
            Verb.startsWith('delete') && (Verb === 'delete-tree' ? set.Key.startsWith(Key) : set.Key === Key),
        ),
  );
}

type Write = (side: Side) => [path: string, method: string, body?: Buffer | string];

function* stepsOf(seed: number): Generator<{ write: Write; reads: string[] }> {
  const random = seeded(seed);
  const pick = <T>(choices: readonly T[]): T => choices[Math.floor(random() * choices.length)]!;
  const age = (): number => pick([0, 0, 1, 1000]);
  const operation = (verb = pick(VERBS)) => {
    const [key, value, flags, old] = [pick(verb.endsWith('tree') ? PREFIXES : KEYS), pick(VALUES), pick(FLAGS), age()];
    const fields = `"Verb":"${verb}","Key":"${key}","Value":"${value.toString('base64')}","Flags":${flags}`;
    return (side: Side) => `{"KV":{${fields},"Index":${verb === 'get-or-empty' ? 0 : side.indexOf(key, old)}}}`;
  };
  for (let count = 0; count < STEPS; count++) {
    const [key, prefix, value, flags, old] = [pick(KEYS), pick(PREFIXES.slice(3)), pick(VALUES), pick(FLAGS), age()];
    const path = `kv/${encodeURI(key)}`;
    const operations = Array.from({ length: pick([1, 2, 4]) }, () => operation());
    const put: Write = () => [`${path}?flags=${flags}`, 'PUT', value];
    const transaction: Write = (side) => ['txn', 'PUT', `[${operations.map((each) => each(side)).join()}]`];
    const write = pick<Write>([
      ...[put, put, put, put, transaction, transaction, transaction],
      (side) => [`${path}?cas=${side.indexOf(key, old)}`, 'PUT', value],
      (side) => [`${path}?cas=${side.indexOf(key, old)}`, 'DELETE'],
      pick<Write>([() => [path, 'DELETE'], () => [`kv/${prefix}?recurse`, 'DELETE']]),
    ]);
    const list = `kv/${pick(PREFIXES)}?${pick(['recurse', 'recurse', 'keys', 'keys&separator=/'])}`;
    yield { write, reads: [path, `kv/${encodeURI(pick(KEYS))}${pick(['', '?raw'])}`, list] };
  }
}

describeWith('the keys of Consul and Corral', [needsConsulTools, needsCorral], () => {
  const both = new BothServers();

  /** Deletes all keys on both servers. The returned function runs a step on both, and expects the same result. */
  async function begin(): Promise<(what: unknown, run: (side: Side) => Promise<unknown>) => Promise<void>> {
    const sides = both.addresses.map((address, at) => new Side(address, at === 0));
    for (const side of sides) await side.send('kv/?recurse', 'DELETE');
    return async (what, run) => {
      const [consul, corral] = await Promise.all(sides.map(run));
      expect([what, corral]).toEqual([what, consul]);
    };
  }

  it.each(SEEDS)(
    'answer sequence %i alike',
    async (seed) => {
      const alike = await begin();
      for (const { reads, write } of stepsOf(seed)) {
        const what = write(new Side('')).join(' ');
        await alike(what, async (side) => {
          const request = write(side);
          const reply = await side.send(...request);
          // Consul keeps the index of such a deletion for the lists that had the key.
          if (setsAndDeletes(request) && reply.status === 200) side.forgetReads();
          const text = setsAndDeletes(request) ? reply.text.replaceAll(/(?<=Index":)\d+/g, '0') : reply.text;
          return side.comparable({ ...reply, text });
        });
        await alike(`after ${what}`, (side) => side.everything());
        for (const path of reads) await alike(`${path} after ${what}`, (side) => side.read(path));
      }
    },
    600_000,
  );

  it('refuse the same mistakes', async () => {
    const alike = await begin();
    const many = JSON.stringify(Array(129).fill({ KV: { Verb: 'get', Key: 'a' } }));
    const mistakes: ReturnType<Write>[] = [
      ['kv/', 'PUT'],
      ['kv/', 'DELETE'],
      ['kv/a', 'POST'],
      ['kv/a?recurse&cas=1', 'DELETE'],
      ['kv/a', 'PUT', 'x'.repeat(512 * 1024)],
      ['kv/a', 'PUT', 'x'.repeat(512 * 1024 + 1)],
      ['txn', 'GET'],
      ...['{', '{}', many, '[{"KV":{"Verb":"set","Key":"a","Value":"*"}}]'].map((body): ReturnType<Write> => [
        'txn',
        'PUT',
        body,
      ]),
    ];
    for (const mistake of mistakes)
      await alike(mistake.join(' ').slice(0, 80), async (side) => side.comparable(await side.send(...mistake)));
  });

  it('wake the same blocking queries', async () => {
    const alike = await begin();
    const lists = ['', 'shop/', 'shop/till/', 'shop/till/db/', 'shop/application/'].map(
      (prefix) => `${prefix}?recurse`,
    );
    const paths = [
      ...['foo', 'shop/rate', 'shop/till/a', 'shop/till/db/host', 'shop/till/new'].map((key) => `${key}?`),
      ...lists,
    ];
    for (const key of [
      'foo',
      'shop/rate',
      'shop/till/a',
      'shop/till/db/host',
      'shop/till/db/port',
      'shop/application/region',
    ])
      await alike(key, async (side) => (await side.send(`kv/${key}`, 'PUT', 'first')).text);
    const changes: ReturnType<Write>[] = [
      ...[
        'foo',
        'shop/rate',
        'shop/till/a',
        'shop/till/a',
        'shop/till/a?flags=1',
        'shop/till,eu/a',
        'shop/cart/a',
        'shop/application/region',
        'shop/till/new',
      ].map((key): ReturnType<Write> => [`kv/${key}`, 'PUT', 'second']),
      ['kv/shop/till/db/port', 'DELETE'],
      ['kv/shop/till/db/port', 'DELETE'],
      ['kv/shop/till/db/?recurse', 'DELETE'],
    ];
    for (const change of changes) {
      await alike(change, async (side) => {
        const woken = new Set<string>();
        for (const path of paths) {
          const { index } = await side.send(`kv/${path}`);
          side.send(`kv/${path}&index=${index}&wait=1m`).then(() => woken.add(path), String);
        }
        await sleep(SETTLE_MS);
        await side.send(...change);
        await sleep(SETTLE_MS * 2);
        return paths.filter((path) => woken.has(path));
      });
    }
  });
});
