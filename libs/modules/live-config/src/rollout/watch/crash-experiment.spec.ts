/** The watch undoes a release that crashes running replicas, and none for crashes that have another cause. */
import { describe, expect, it } from '@jest/globals';
import { SimulatedFleet, type SimulatedReplica } from './fleet.fake.js';
import { watch } from './traffic.fake.js';
import { WatchJudge } from './watch-judge.js';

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

  /** Rotates a secret. A supervisor then starts one more replica until it runs, and restarts it at `restartAtS`. */
  function startAfterRotation(
    fails: (replica: SimulatedReplica, fleet: SimulatedFleet) => boolean,
    restartAtS: number,
  ) {
    const fleet = new SimulatedFleet(3);
    let last: SimulatedReplica | undefined;
    return fleet.run(
      () => undefined,
      () => {
        if (fleet.second === -1) fleet.release({ wasSecret: true });
        const isRunning = last !== undefined && last.diedAtS === undefined && fleet.second !== restartAtS;
        if (fleet.second < 30 || fleet.second % 10 !== 0 || isRunning) return;
        fleet.replicas = fleet.replicas.filter((each) => each !== last || each.diedAtS !== undefined);
        last = fleet.start(naming === 'a new name' ? `web-${fleet.second}` : 'web-3');
        if (fails(last, fleet)) last.diedAtS = fleet.second;
      },
    );
  }

  it('rolls back a secret with which every new process ends at once, when that happens a second time', () => {
    expect(startAfterRotation((replica, fleet) => fleet.has(replica, 2), 250).undoes).toEqual([2]);
  });

  it('keeps a new secret if an outage that fails every start ends just as a process gets the old one', () => {
    let hasOutageEnded = false;
    const ended = startAfterRotation((replica, fleet) => !(hasOutageEnded ||= !fleet.has(replica, 2)), 250);
    expect([ended.result, ended.undoes]).toEqual([expect.stringContaining('the new secret stays'), undefined]);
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

  it('undoes a secret that crashes, and gives its old value to one replica before that', () => {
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
    expect(lackingS).toEqual([]);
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

it('blames no later release for a leak, although a replica without it survives for a while', () => {
  const fleet = new SimulatedFleet(3);
  const leakingS = new Map<SimulatedReplica, number>();
  const leak = (replica: SimulatedReplica): void => {
    leakingS.set(replica, fleet.has(replica, 2) ? (leakingS.get(replica) ?? 0) + 1 : 0);
    if (leakingS.get(replica) === 125) fleet.start(replica.name);
  };
  const ended = fleet.run(leak, () => {
    fleet.isControllerDown = fleet.second < 0;
    if (fleet.second !== -60) return;
    // The first replica has had both releases for a minute, as a canary has.
    fleet.release();
    fleet.release();
    fleet.follow(fleet.replicas[0]!);
  });
  expect(ended.undoes).toEqual([2]);
});

it('sends no replica back after a power cut, if the next controller finds only one of them still listed', () => {
  const powerCut = (fleet: SimulatedFleet): void => {
    fleet.isControllerDown = fleet.second >= 50 && fleet.second < 100;
    if (fleet.second === 99) for (const name of ['web-0', 'web-1']) fleet.start(name);
    if (fleet.second === 100) fleet.judge = new WatchJudge('own');
    if (fleet.second === 103) fleet.start('web-2');
  };
  expect(watch(3, () => ({}), powerCut).secondsBack).toBe(0);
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
