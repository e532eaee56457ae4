import { seeded } from '@corral/client/testing';
import { describe, expect, it } from '@jest/globals';
import { baselineOf, watchInWords } from '../../records/release-watch.js';
import { poisson } from '../requests/stage.fake.js';
import { ERROR_LOGS, UNKNOWN_PATHS } from '../routes/histogram.js';
import { SimulatedFleet, type SimulatedReplica } from './fleet.fake.js';
import { WatchJudge } from './watch-judge.js';

/** Returns the share of failures of each route. Each has two requests a second on each replica. */
type Faults = (replica: SimulatedReplica, fleet: SimulatedFleet) => Record<string, number | boolean>;

function watch(replicaCount: number, faults: Faults, during = (_fleet: SimulatedFleet): unknown => undefined) {
  const [fleet, random] = [new SimulatedFleet(replicaCount), seeded(replicaCount)];
  const serve = (replica: SimulatedReplica): void => {
    for (const [route, share] of Object.entries({ 'GET /items': 0.003, ...faults(replica, fleet) })) {
      replica.counter.count('failed', poisson(2 * Number(share), random), route);
      replica.counter.count('served', poisson(2 * (1 - Number(share)), random), route);
    }
  };
  const ended = fleet.run(serve, () => void during(fleet));
  return { ...ended, second: fleet.second, secondsBack: fleet.secondsBack, mostWithout: fleet.mostWithout };
}

const between = (fleet: SimulatedFleet, fromS: number, untilS: number): boolean =>
  fleet.second >= fromS && fleet.second < untilS;

describe.each([1, 2, 5])('with %d replicas, the watch', (count) => {
  it.each<[string, Faults]>([
    ['breaks a route', ({ release }) => ({ 'POST /pay': release === 2 })],
    [
      'breaks a route after five minutes',
      ({ release }, { second }) => ({ 'POST /pay': release === 2 && second > 300 }),
    ],
    ['breaks a call that the program can do without', ({ release }) => ({ 'call to mail:25': release === 2 })],
    ['fails a seventh of a route', ({ release }) => ({ 'POST /pay': release === 2 ? 0.15 : 0 })],
    [
      'needs all replicas to do harm',
      (_, { alive }) => ({ 'POST /pay': alive.every(({ release }) => release === 2) ? 0.3 : 0 }),
    ],
    [
      'refuses in the second half of each minute',
      ({ release }, { second }) => ({ 'POST /pay': release === 2 && second % 60 > 35 }),
    ],
  ])('rolls back a release that %s', (_what, faults) => {
    expect(watch(count, faults)).toMatchObject({ restores: 1, result: expect.stringContaining('helped') });
  });

  it.each([60, 75, 90, 110, 150, 400, 2000])('keeps a release after which a dependency fails for %d s', (lengthS) => {
    const ended = watch(count, (_, fleet) => ({ 'GET /reviews': between(fleet, 30, 30 + lengthS) ? 0.8 : 0 }));
    expect(ended).toMatchObject({ status: 'suspected', result: expect.stringContaining('did not help') });
    expect([ended.restores, ended.goingBack]).toEqual([undefined, undefined]);
  });

  it('returns at once from a key that has been revoked', () => {
    const ended = watch(count, ({ release }, fleet) => ({
      'GET /reviews': between(fleet, 30, 300) ? 0.8 : 0,
      'POST /labels': release === 1 && fleet.second > 20,
    }));
    expect(ended.result).toMatch(/^going back to release 1 made it worse \(POST \/labels failed/u);
    expect([ended.restores, ended.secondsBack <= 25]).toEqual([undefined, true]);
  });

  it('passes an uneventful release after ten minutes, and sends no replica back', () => {
    const ended = watch(count, () => ({}));
    expect([ended.status, ended.secondsBack, Math.round(ended.second / 60)]).toEqual(['passed', 0, 10]);
  });
});

it('keeps a release although the host of one replica begins to fail', () => {
  const ended = watch(3, ({ name }, { second }) => ({ 'POST /pay': name === 'web-1' && second > 30 }));
  expect([ended.restores, ended.result]).toEqual([undefined, 'going back to release 1 did not help']);
});

it('lets half of the replicas go back if one is not enough, as with pools that exhaust a database', () => {
  const ended = watch(5, ({ name }, { alive }) => ({
    'GET /orders': name === 'web-4' && alive.filter(({ release }) => release === 2).length > 3,
  }));
  expect(ended.restores).toBe(1);
});

it('rolls back a release that loses a route', () => {
  const fleet = new SimulatedFleet(2);
  const ended = fleet.run(({ counter, release }) => {
    counter.count('served', 5, 'GET /items');
    counter.count(release === 2 ? 'refused' : 'served', 2, release === 2 ? UNKNOWN_PATHS : 'GET /files/*path');
  });
  expect(ended.restores).toBe(1);
});

it('only names a release as a suspect that logs errors', () => {
  const ended = watch(2, ({ release }) => ({ [ERROR_LOGS]: release === 2 }));
  expect(ended).toMatchObject({
    status: 'suspected',
    reason: expect.stringContaining('errors were logged'),
    secondsBack: 0,
  });
});

describe.each([1, 2, 5])('after several releases on %d replicas, the watch', (count) => {
  const breaks =
    (...bad: number[]): Faults =>
    (replica, fleet) => ({ 'POST /pay': bad.some((release) => fleet.has(replica, release)) });
  const releaseAt =
    (...seconds: number[]) =>
    (fleet: SimulatedFleet): unknown =>
      seconds.includes(fleet.second) && fleet.release();

  it.each([2, 3, 4, 5])('undoes only release %d of a burst of four', (bad) => {
    const { second, undoes } = watch(count, breaks(bad), releaseAt(3, 6, 9));
    expect(undoes).toEqual([bad]);
    // A single replica must recover for 50 s, and return after each test.
    expect(second).toBeLessThan(count === 1 ? 240 : 180);
  });

  it('undoes two changes that are each bad, and no third', () => {
    expect(watch(count, breaks(2, 4), releaseAt(3, 6)).undoes).toEqual([2, 4]);
  });

  it('keeps the counts from before a bad release, although a second follows and the controller changes', () => {
    const during = (fleet: SimulatedFleet): void => {
      if (fleet.second === 25) fleet.release();
      if (fleet.second === 30) fleet.judge = new WatchJudge('own');
    };
    expect(watch(count, breaks(2), during).undoes).toEqual([2]);
  });

  it('treats releases of the same key as one', () => {
    const during = (fleet: SimulatedFleet): unknown =>
      [3, 6].includes(fleet.second) && fleet.release({ name: fleet.second === 3 ? 'other' : 'key1.inner' });
    expect(watch(count, breaks(2), during).undoes).toEqual([2, 4]);
  });

  it.each([true, false])('is not held up by a bot that releases every 5 s (known to be unread: %s)', (isUnread) => {
    const bot = (fleet: SimulatedFleet): unknown =>
      fleet.second > 0 && fleet.second % 5 === 0 && fleet.release({ name: 'counter', isUnread });
    const { second, undoes } = watch(count, breaks(2), bot);
    expect([undoes, second < 240]).toEqual([[2], true]);
  });

  it('finds the bad change although the old value of a later rotation has been revoked', () => {
    const faults: Faults = (replica, fleet) => ({
      'POST /pay': fleet.has(replica, 2) || (fleet.second > 20 && !fleet.has(replica, 3)),
    });
    expect(watch(count, faults, (fleet) => fleet.second === 15 && fleet.release({ wasSecret: true })).undoes).toEqual([
      2,
    ]);
  });

  it('keeps a later value of the same key that repairs the fault during the experiment', () => {
    let hasRepaired = false;
    const faults: Faults = (replica, fleet) => ({ 'POST /pay': fleet.has(replica, 2) && !fleet.has(replica, 3) });
    const repair = (fleet: SimulatedFleet): void => {
      if (hasRepaired || fleet.secondsBack < 22) return;
      hasRepaired = true;
      fleet.release({ name: 'key1' });
    };
    expect([watch(count, faults, repair).undoes, hasRepaired]).toEqual([undefined, true]);
  });
});

it('goes on with another replica if a deployment replaces that of the experiment', () => {
  const replace = (fleet: SimulatedFleet): void => {
    if (fleet.secondsBack !== 5 || fleet.replicas.some(({ name }) => name === 'web-new')) return;
    fleet.replicas = fleet.replicas.filter(({ release }) => release === 2);
    fleet.start('web-new');
  };
  const ended = watch(3, ({ release }) => ({ 'POST /pay': release === 2 }), replace);
  expect([ended.restores, ended.second < 180]).toEqual([1, true]);
});

it('gives an old secret to one replica only, also if an incident makes it try half of them', () => {
  const incident: Faults = (_, { second }) => ({ 'POST /pay': second > 10 && second < 500 });
  const ended = watch(6, incident, (fleet) => fleet.second === 5 && fleet.release({ wasSecret: true }));
  expect([ended.undoes, ended.mostWithout.get(2), ended.mostWithout.get(3)]).toEqual([undefined, 3, 1]);
});

it.each([
  ['undoes a release that crashes', Infinity, [2]],
  ['keeps a release that another key has repaired during the experiment', 45, undefined],
])('%s, although a bot releases every 10 s, if processes keep their names', (_title, repairedAtS, undoes) => {
  const fleet = new SimulatedFleet(3);
  const ended = fleet.run(
    () => undefined,
    () => {
      if (fleet.second > 0 && fleet.second < 400 && fleet.second % 10 === 0) fleet.release({ name: 'counter' });
      if (fleet.second >= repairedAtS) return;
      for (const replica of fleet.alive.filter((each) => fleet.has(each, 2) && fleet.second - each.sinceS >= 4)) {
        replica.diedAtS = fleet.second;
        fleet.start(replica.name);
      }
    },
  );
  expect([ended.undoes, undoes === undefined || fleet.second < 300]).toEqual([undoes, true]);
});

it('lets an earlier release pass while a bot keeps the watch going', () => {
  const fleet = new SimulatedFleet(2);
  const baselines = new Map<number, number>();
  fleet.run(
    ({ counter }) => counter.count('served', 5, 'GET /items'),
    () => {
      if (fleet.second > 0 && fleet.second < 700 && fleet.second % 20 === 0) fleet.release({ name: 'counter' });
      if (fleet.watch !== undefined) baselines.set(fleet.second, baselineOf(fleet.watch));
    },
  );
  expect([baselines.get(595), baselines.get(610), fleet.watch!.status]).toEqual([1, 2, 'passed']);
});

it.each<[string, (fleet: SimulatedFleet) => unknown, number]>([
  ['no controller runs for five minutes', (fleet) => (fleet.isControllerDown = between(fleet, 100, 400)), 15],
  ['the clock steps an hour ahead', (fleet) => (fleet.wallClockOffsetMs = fleet.second > 100 ? 3_600_000 : 0), 10],
  ['the clock steps an hour back', (fleet) => (fleet.wallClockOffsetMs = fleet.second > 100 ? -3_600_000 : 0), 10],
])('observes a release for ten minutes although %s', (_what, during, minutes) => {
  expect(Math.round(watch(2, () => ({}), during).second / 60)).toBe(minutes);
});

it('lets a suspicion stand beyond the watch, until its symptom ends', () => {
  const fleet = new SimulatedFleet(2);
  const serve = ({ counter }: SimulatedReplica): void =>
    counter.count(between(fleet, 5, 900) ? 'failed' : 'served', 5, 'GET /items');
  expect(fleet.run(serve)).toMatchObject({ status: 'suspected', isStanding: true });
  const ended = fleet.run(serve, undefined, () => fleet.watch!.isStanding === true);
  expect([ended.status, ended.survey, between(fleet, 900, 980)]).toEqual(['suspected', undefined, true]);
});

it('says that nothing was seen of a worker that counts nothing', () => {
  expect(watchInWords(new SimulatedFleet(2).run(() => undefined))).toMatch(/^nothing was seen while release 2/u);
  expect(watchInWords(watch(2, () => ({})))).toBe('nothing got worse while release 2 was watched');
});

it('begins its experiment again when another controller takes over', () => {
  let hasTakenOver = false;
  const takeOver = (fleet: SimulatedFleet): void => {
    if (fleet.watch?.goingBack !== undefined && !hasTakenOver)
      [fleet.judge, hasTakenOver] = [new WatchJudge('own'), true];
  };
  expect([watch(3, ({ release }) => ({ 'POST /pay': release === 2 }), takeOver).restores, hasTakenOver]).toEqual([
    1,
    true,
  ]);
});

describe.each(['the same name', 'a new name'])('if a process restarts under %s, the watch', (naming) => {
  function crash(
    count: number,
    dies: (replica: SimulatedReplica, second: number, fleet: SimulatedFleet) => boolean,
    nextReleaseAtS?: number,
  ) {
    return watch(
      count,
      () => ({}),
      (fleet) => {
        if (fleet.second === nextReleaseAtS) {
          fleet.release();
          for (const replica of fleet.alive) fleet.follow(replica);
        }
        for (const replica of fleet.alive.filter((each) => dies(each, fleet.second, fleet))) {
          replica.diedAtS = fleet.second;
          fleet.start(naming === 'a new name' ? `${replica.name}+` : replica.name);
        }
      },
    );
  }

  it.each([
    [1, 4],
    [3, 4],
    [3, 25],
    [3, 120],
  ])('rolls back a release that ends each of %d replicas after %d s', (count, lifeS) => {
    expect(crash(count, ({ release, sinceS }, second) => release === 2 && second - sinceS >= lifeS).restores).toBe(1);
  });

  it.each<[string, (replica: SimulatedReplica, second: number) => boolean]>([
    ['one replica is killed', ({ name }, second) => name === 'web-0' && second === 50],
    ['one replica is killed twice', ({ name }, second) => name.startsWith('web-0') && [50, 200].includes(second)],
    ['all replicas are killed at once', (_, second) => second === 50],
    ['a deployment kills one after the other', ({ name }, second) => name === `web-${(second - 60) / 30}`],
  ])('sends no replica back if %s', (_what, dies) => {
    expect(crash(3, dies).secondsBack).toBe(0);
  });

  it.each([4, 25])('keeps a release if a lost database ends every process after %d s', (lifeS) => {
    const ended = crash(3, ({ sinceS }, second) => second > 30 && second < 400 && second - sinceS >= lifeS);
    expect([ended.restores, ended.result]).toEqual([undefined, 'going back to release 1 did not help']);
  });

  it.each([1, 3])('keeps a release if a database restarts, and ends each of %d replicas three times', (count) => {
    const ended = crash(count, (_, second) => [31, 32, 33].includes(second));
    expect([ended.restores, ended.goingBack]).toEqual([undefined, undefined]);
  });

  it('keeps a release if two deployments kill every replica', () => {
    expect(crash(3, (_, second) => second === 30 || second === 90).restores).toBeUndefined();
  });

  it('rolls back a release on which no process can start, although running ones take it', () => {
    const fleet = new SimulatedFleet(3);
    const startedAtS = new Map<SimulatedReplica, number>();
    const ended = fleet.run(
      () => undefined,
      () => {
        if (fleet.second === 30) startedAtS.set(fleet.start('web-3'), 30);
        for (const replica of fleet.alive.filter((each) => each.release === 2)) {
          if (startedAtS.get(replica) !== fleet.second - 6 || replica.sinceS !== fleet.second - 6) continue;
          replica.diedAtS = fleet.second;
          startedAtS.set(fleet.start(naming === 'a new name' ? `${replica.name}+` : replica.name), fleet.second);
        }
      },
    );
    expect(ended.restores).toBe(1);
  });

  it('lets only one replica crash again to confirm that the release is the cause', () => {
    const crashedAtS: number[] = [];
    const ended = crash(
      3,
      ({ release, sinceS }, second) => release === 2 && second - sinceS >= 4 && crashedAtS.push(second) > 0,
    );
    const late = crashedAtS.filter((second, i) => second - crashedAtS[i - 1]! > 20);
    expect([ended.restores, late.length, crashedAtS.filter((second) => second === late[0]).length]).toEqual([1, 1, 1]);
  });

  it('rolls back a release whose crashes resume after the replica that returned was spared', () => {
    const dies = ({ release, sinceS }: SimulatedReplica, second: number): boolean =>
      release === 2 && second - sinceS >= 4 && (second < 30 || second > 250);
    expect(crash(3, dies).restores).toBe(1);
  });

  it('keeps the release that repairs one which crashes, and sends no replica back to that', () => {
    const ended = crash(3, ({ release, sinceS }, second) => release === 2 && second - sinceS >= 4, 9);
    expect([ended.status, ended.restores, ended.secondsBack]).toEqual(['passed', undefined, 0]);
  });

  it('undoes a release that crashes, and not the unrelated one that has followed', () => {
    const ended = crash(3, (replica, second, fleet) => fleet.has(replica, 2) && second - replica.sinceS >= 4, 9);
    expect([ended.undoes, ended.restores]).toEqual([[2], undefined]);
  });

  it('undoes a secret that crashes, and gives its old value to few replicas before that', () => {
    const fleet = new SimulatedFleet(3);
    const lackingS: number[] = [];
    const ended = fleet.run(
      () => undefined,
      () => {
        if (fleet.second === -1) fleet.release({ wasSecret: true });
        if (fleet.second > 0 && fleet.alive.filter((each) => !fleet.has(each, 2)).length > 1)
          lackingS.push(fleet.second);
        for (const replica of fleet.alive.filter((each) => fleet.has(each, 2) && fleet.second - each.sinceS >= 4)) {
          replica.diedAtS = fleet.second;
          fleet.start(naming === 'a new name' ? `${replica.name}+` : replica.name);
        }
      },
    );
    expect(ended.undoes).toEqual([2]);
    // Processes with new names cannot be told apart before one of them has started.
    expect(lackingS.length).toBeLessThanOrEqual(naming === 'a new name' ? 10 : 0);
  });
});

it('rolls back a leak at its first round of crashes, if the canary has lasted as long as the others', () => {
  const fleet = new SimulatedFleet(3);
  const ended = fleet.run(
    (replica) => void (replica.release === 2 && fleet.second - replica.sinceS >= 125 && fleet.start(replica.name)),
    () => (fleet.second === -60 ? fleet.follow(fleet.replicas[0]!, 2) : undefined),
  );
  expect([ended.restores, fleet.second < 180]).toEqual([1, true]);
});

it.each([1, 200])('only names a suspect if all replicas fall silent after %d s, as in a power cut', (atS) => {
  const kill = (fleet: SimulatedFleet): unknown =>
    fleet.second === atS && fleet.alive.map((each) => (each.diedAtS = atS));
  const ended = watch(2, () => ({}), kill);
  expect([ended.status, ended.undoes, ended.isStanding]).toEqual(['suspected', undefined, true]);
});

it('keeps a release that needs a restart if all replicas are killed for that, and stay down for a while', () => {
  const restart = (fleet: SimulatedFleet): void => {
    if (fleet.second === -1) for (const each of fleet.alive) each.restartPending = true;
    if (fleet.second === 30) for (const each of fleet.alive) each.diedAtS = 30;
    if (fleet.second === 120) for (const name of ['web-2', 'web-3']) fleet.start(name);
  };
  expect(watch(2, () => ({}), restart).restores).toBeUndefined();
});

it('goes on while the only replica is stopped and started again', () => {
  const restart = (fleet: SimulatedFleet): void => {
    if (fleet.second === 20) fleet.replicas = [];
    if (fleet.second === 35) fleet.start('web-0');
  };
  const faults: Faults = ({ release }, { second }) => ({ 'POST /pay': release === 2 && second >= 35 });
  expect(watch(1, faults, restart).restores).toBe(1);
});

it('rolls back a release on which the stopped replicas cannot start again, and never register', () => {
  const restart = (fleet: SimulatedFleet): void => {
    if (fleet.second === 20) fleet.replicas = [];
    if (fleet.second < 20 || fleet.second % 5 !== 0 || fleet.alive.length > 0) return;
    const started = fleet.start(`web-${fleet.second}`, { duty: 'serving', isAssumed: true });
    if (started.release === 2) started.diedAtS = fleet.second;
  };
  expect(watch(2, () => ({}), restart).restores).toBe(1);
});

it.each([
  ['rolls back a release on which a deployment cannot start its first new replica', ['main.js'], 1],
  ['keeps a release on which only a script fails', ['migrate.js'], undefined],
  ['gives a script the release while new replicas go back', ['main.js', 'migrate.js'], 1],
])('%s, while the old replicas serve', (_name, programs, restores) => {
  const [ofScripts, serving] = [new Set<number>(), new Set<string>()];
  const surge = (fleet: SimulatedFleet): void => {
    if (fleet.second === -1) for (const each of fleet.alive) each.restartPending = true;
    if (fleet.second < 20 || fleet.second % 5 !== 0) return;
    for (const program of programs.filter((each) => !serving.has(each))) {
      const started = fleet.start(`${program}-${fleet.second}`, { duty: 'unregistered' }, program);
      if (program !== 'main.js') ofScripts.add(started.release);
      if (started.release === 2) started.diedAtS = -60;
      else serving.add(Object.assign(started, { duty: { duty: 'serving' } }).labels['corral.program']!);
    }
  };
  expect([watch(2, () => ({}), surge).restores, ofScripts.has(1)]).toEqual([restores, false]);
});

describe.each([false, true])(
  'if one replica of three is stopped (the others need a restart: %s), the watch',
  (isPending) => {
    function stopOne(startsAt: (second: number) => boolean) {
      const restart = (fleet: SimulatedFleet): void => {
        if (fleet.second === -1) for (const each of fleet.alive) each.restartPending = isPending;
        if (fleet.second === 20) fleet.replicas.pop();
        if (fleet.second < 20 || !startsAt(fleet.second) || fleet.alive.length > 2) return;
        const started = fleet.start(`web-${fleet.second}`, { duty: 'serving', isAssumed: true });
        if (started.release === 2) started.diedAtS = fleet.second;
      };
      return watch(3, () => ({}), restart);
    }

    it('rolls back a release on which its successor cannot start', () => {
      expect(stopOne((second) => second % 5 === 0).restores).toBe(1);
    });

    it('keeps a release although three scripts fail, because no process has started on the earlier one', () => {
      expect(stopOne((second) => [30, 55, 80].includes(second)).restores).toBeUndefined();
    });
  },
);

it.each([false, true])(
  'keeps a release if the replicas (killed: %s) start half a minute before their database',
  (areKilled) => {
    const restart = (fleet: SimulatedFleet): void => {
      if (fleet.second === -1) for (const each of fleet.alive) each.restartPending = true;
      if (fleet.second === 20 && areKilled) for (const each of fleet.alive) each.diedAtS = -60;
      else if (fleet.second === 20) fleet.replicas = [];
      if (fleet.second <= 20 || fleet.second % 5 !== 0 || fleet.alive.length > 0) return;
      // A start that fails is reported at once.
      if (fleet.second < 50) fleet.start(`web-${fleet.second}`, { duty: 'serving', isAssumed: true }).diedAtS = -60;
      else fleet.start('web-2');
    };
    const ended = watch(2, () => ({}), restart);
    expect([ended.restores, ended.result]).toEqual([undefined, undefined]);
  },
);

it('does not blame the earlier release for a process that was dead when it was sent back', () => {
  const sentBack = new Set<string>();
  const restart = (fleet: SimulatedFleet): void => {
    for (const name of fleet.watch?.goingBack?.replicas ?? []) sentBack.add(name);
    // It ends at once, and its ending names the release that it was given last.
    for (const one of fleet.replicas) if (sentBack.has(one.name)) Object.assign(one, { release: 1, diedAtS: -60 });
    if (fleet.second === 20) fleet.replicas = [];
    if (fleet.second < 20 || fleet.second % 5 !== 0 || fleet.alive.length > 0) return;
    const started = fleet.start(`web-${fleet.second}`, { duty: 'serving', isAssumed: true });
    if (started.release === 2) started.diedAtS = fleet.second;
  };
  expect([watch(2, () => ({}), restart).restores, sentBack.size]).toEqual([1, 1]);
});

it('passes a release if the replicas are stopped for two scripts that do not close Corral', () => {
  const migrate = (fleet: SimulatedFleet): void => {
    if (fleet.second === 20) fleet.replicas = [];
    if (fleet.second === 30 || fleet.second === 40)
      fleet.start(`script-${fleet.second}`, { duty: 'serving', isAssumed: true }, 'migrate.js').diedAtS = fleet.second;
    if (fleet.second === 120) fleet.start('web-0');
  };
  expect(watch(1, () => ({}), migrate).status).toBe('passed');
});

it('takes no script for a replica', () => {
  const runScript = (fleet: SimulatedFleet): unknown =>
    fleet.second > 0 &&
    fleet.second % 60 === 1 &&
    (fleet.start(`script-${fleet.second}`, { duty: 'unregistered' }, 'migrate.js').diedAtS = fleet.second);
  expect(watch(2, () => ({}), runScript).status).toBe('passed');
});

it.each([
  ['in a service that had just crashed before', 3, true],
  ['among a hundred replicas', 100, false],
])('names no suspect for one crash %s', (_where, count, hasCrashedBefore) => {
  const kill = (fleet: SimulatedFleet): unknown =>
    (fleet.second === 50 || (fleet.second === -60 && hasCrashedBefore)) && fleet.start('web-0');
  expect(watch(count, () => ({}), kill).status).toBe('passed');
});

it('leaves a crash on newer defaults to their watch', () => {
  const crashOnDefaults = (fleet: SimulatedFleet): void => {
    if (fleet.second !== 50) return;
    fleet.start('web-0');
    fleet.endings[0] = { ...fleet.endings[0]!, given: { release: 2, defaultsRelease: 1 } };
  };
  expect(watch(3, () => ({}), crashOnDefaults).status).toBe('passed');
});
