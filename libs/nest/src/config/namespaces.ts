import type { ConfigTree } from '@corral/live-config';

/** `registerAs` of @nestjs/config puts the name of the namespace into this property of the factory. */
export const NAME = 'PARTIAL_CONFIGURATION_KEY';
const VARIABLE = /^[A-Z][A-Z\d_]*$/u;

type Factory = (() => unknown) & { readonly [NAME]: string };
type Variables = Readonly<Record<string, string | undefined>>;

interface Run {
  /** The live value of each variable that the factory has read, or `undefined` where the release had none. */
  readonly inputs: Variables;
  readonly result: unknown;
}

/** Runs the factories of `registerAs` on a release, because they hold the validation and the conversions of their variables. */
export class Namespaces {
  /** A factory may ask other systems, so it runs again only when a variable that it has read changes. */
  readonly #runs: Map<Factory, Run | undefined>;

  /** Takes the classes and factories of all providers. */
  constructor(candidates: readonly unknown[]) {
    const factories = candidates.filter((each): each is Factory => typeof each === 'function' && NAME in each);
    this.#runs = new Map(factories.map((factory) => [factory, undefined]));
  }

  /** The namespaces that depend on a variable which the release sets. @throws what a factory throws */
  async derive(values: ConfigTree): Promise<ConfigTree> {
    const given = Object.entries(values).filter(([key, value]) => VARIABLE.test(key) && typeof value !== 'object');
    const live: Variables = Object.fromEntries(given.map(([key, value]) => [key, `${value as string}`]));
    const derived: Record<string, unknown> = {};
    for (const [factory, last] of given.length === 0 ? [] : this.#runs) {
      const isCurrent =
        last !== undefined && Object.entries(last.inputs).every(([key, value]) => inputOf(live, key) === value);
      const run = isCurrent ? last : await runWith(factory, live);
      this.#runs.set(factory, run);
      if (Object.values(run.inputs).some((value) => value !== undefined)) derived[factory[NAME]] = run.result;
    }
    return derived as ConfigTree;
  }
}

/** A factory that lists the environment depends on which variables there are. No variable can have this name. */
const ALL_NAMES = '=';

const inputOf = (live: Variables, key: string): string | undefined =>
  key === ALL_NAMES ? Object.keys(live).join() : live[key];

/** Only the factory sees the live variables, and an asynchronous one only until its first `await`. */
async function runWith(factory: Factory, live: Variables): Promise<Run> {
  const { env } = process;
  const inputs: Record<string, string | undefined> = {};
  const note = (key: string | symbol): void => {
    if (typeof key === 'string' && (key === ALL_NAMES || VARIABLE.test(key))) inputs[key] = inputOf(live, key);
  };
  let result: unknown;
  process.env = new Proxy(
    { ...env, ...live },
    {
      get: (all, key): unknown => (note(key), Reflect.get(all, key)),
      has: (all, key) => (note(key), Reflect.has(all, key)),
      ownKeys: (all) => (note(ALL_NAMES), Reflect.ownKeys(all)),
    },
  );
  try {
    result = factory();
  } finally {
    process.env = env;
  }
  return { inputs, result: await result };
}
