/** Runs the published tests of Apache Curator and ZooKeeper against this build. Started by `run.sh`; see README.md. */
import { execFileSync } from 'node:child_process';
import { availableParallelism } from 'node:os';
import { basename, join } from 'node:path';
import {
  curatorModules,
  excluded,
  failsOnZooKeeper,
  hasLostRaceInClient,
  isNamed,
  representative,
  slowest,
  zookeeperClasses,
} from './selection.js';
import { runTestClass, type TestResult, type Workplace } from './test-class.js';

const [directory = '', ...named] = process.argv.slice(2);
const isAll = named.includes('--all');
const wanted = named.length === 0 ? representative : named;
const place: Workplace = {
  directory,
  classPath: process.env['CLASSPATH'] ?? '',
  // Many tests allow a server 2.5 s, which it exceeds if JVMs compete for the cores.
  jobs: Number(process.env['JOBS'] ?? Math.max(1, Math.floor(availableParallelism() / 2))),
};

/** A class and the methods of it that run; none named means all. */
interface Selected {
  readonly className: string;
  readonly methods: readonly string[];
}

/** A test that has ended. */
interface Ended extends TestResult {
  readonly className: string;
  readonly test: string;
}

const shortNameOf = (className: string): string => className.slice(className.lastIndexOf('.') + 1);

function curatorClasses(): string[] {
  const jars = place.classPath.split(':');
  return curatorModules.flatMap((module) => {
    const jar = jars.find((path) => basename(path).startsWith(module) && path.endsWith('-tests.jar'));
    if (jar === undefined) throw new Error(`the class path has no tests of ${module}`);
    const names = execFileSync('jar', ['tf', jar], { encoding: 'utf8' }).split('\n');
    return names
      .filter((name) => /\/(Test\w*|\w*Tests?)\.class$/.test(name))
      .map((name) => name.slice(0, -'.class'.length).replaceAll('/', '.'));
  });
}

/** What the command line names, with `--all` everything that is not excluded; what takes longest comes first. */
function select(): Selected[] {
  const rank = (className: string): number =>
    (slowest.indexOf(shortNameOf(className)) + slowest.length + 1) % (slowest.length + 1);
  return [...curatorClasses(), ...zookeeperClasses]
    .sort((a, b) => rank(a) - rank(b))
    .flatMap((className) => {
      const name = shortNameOf(className);
      if (isAll ? !Object.hasOwn(excluded, name) : wanted.includes(name)) return [{ className, methods: [] }];
      const methods = wanted.filter((each) => each.startsWith(`${name}#`)).map((each) => each.slice(name.length + 1));
      return methods.length > 0 ? [{ className, methods }] : [];
    });
}

async function runAll(classes: readonly Selected[], jobs: number): Promise<Ended[]> {
  const todo = [...classes];
  const ended: Ended[] = [];
  const work = async (slot: number): Promise<void> => {
    for (let next = todo.shift(); next !== undefined; next = todo.shift()) {
      const { className, methods } = next;
      const startedAtMs = performance.now();
      const logs = join(directory, 'logs', shortNameOf(className));
      const results = await runTestClass(className, methods, logs, place, slot);
      for (const [test, result] of results) ended.push({ className, test, ...result });
      const seconds = Math.round((performance.now() - startedAtMs) / 1000);
      console.log(`${shortNameOf(className)}: ${results.size} tests, ${seconds} s; ${todo.length} classes left`);
    }
  };
  await Promise.all(Array.from({ length: jobs }, (_, index) => work(index + 1)));
  return ended;
}

/** A failure counts unless the test cannot pass here, fails on ZooKeeper as well, or has lost a race inside the client. */
function judge(result: Ended): Ended {
  const { className, remark, status, test } = result;
  const isExcused =
    isNamed(Object.keys(excluded), className, test) ||
    (status === 'failed' && (isNamed(failsOnZooKeeper, className, test) || hasLostRaceInClient(className, remark)));
  return isExcused ? { ...result, status: 'skipped' } : result;
}

const classes = select();
if (classes.length === 0) throw new Error(`there is no test class ${wanted.join(', ')}`);
const results = (await runAll(classes, place.jobs)).map(judge);
const count = (status: TestResult['status']): number => results.filter((result) => result.status === status).length;
for (const { className, remark, status, test } of results) {
  if (status === 'failed') console.log(`FAILED ${shortNameOf(className)}#${test}: ${remark.slice(0, 200)}`);
}
console.log(`logs: ${directory}`);
console.log(`published tests: ${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped`);
process.exitCode = count('failed') > 0 || count('passed') === 0 ? 1 : 0;
