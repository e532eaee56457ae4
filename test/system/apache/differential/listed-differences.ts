/** Lists the intended differences between Corral and Apache ZooKeeper. The README beside this folder explains them under the same names. */
import { isApacheSince } from '../../../harness/apache.js';
import type { Difference } from './stage/compare.js';

/** A case in which Corral deliberately answers differently. */
export interface ListedDifference {
  /** The heading in test/system/apache/README.md that justifies it. */
  readonly reason: string;
  readonly scenario: string;
  /** The step's label, or a pattern for several steps. */
  readonly step: string | RegExp;
  /** The field, or a pattern for several fields. If it is absent, the entry covers every field of the step. */
  readonly field?: string | RegExp;
  /** The answers of Apache and of Corral. An entry has them if the values say more than the step does. */
  readonly apache?: unknown;
  readonly corral?: unknown;
  /** The difference does not occur with Apache ZooKeeper 3.9, which answers as Corral does. */
  readonly isGoneIn39?: true;
}

/** The differences from all releases of Apache ZooKeeper. */
export const allDifferences: readonly ListedDifference[] = [
  { reason: 'TTL nodes are on', scenario: 'lifetimes: TTL nodes by default', step: /createTtl/, field: /^reply/ },

  mixed('setData "/mode" "the recursive watch"', 'eventsBefore', undefined, ['NodeDataChanged state 3 "/mode"']),
  mixed('create "/mode/child"', 'eventsBefore', undefined, ['NodeCreated state 3 "/mode/child"']),
  mixed('setData "/persistent" "the persistent watch"', 'eventsBefore', undefined, [
    'NodeDataChanged state 3 "/persistent"',
  ]),
  mixed('create "/persistent/2"', 'eventsBefore', undefined, ['NodeChildrenChanged state 3 "/persistent"']),
  mixed(
    'create "/both/child"',
    'eventsBefore.0',
    'NodeChildrenChanged state 3 "/both"',
    'NodeCreated state 3 "/both/child"',
  ),
  mixed('create "/both/child"', 'eventsBefore.1', undefined, 'NodeChildrenChanged state 3 "/both"'),
  mixed('setData "/both/child" "below"', 'eventsBefore', undefined, ['NodeDataChanged state 3 "/both/child"']),

  checked('watches: check and remove', /^b: checkWatches/, 'ok', '-121 NoWatcher'),
  checked('paths: in every other request', 'a: checkWatches "" type 3', '-121 NoWatcher', 'ok'),
  checked('paths: in every other request', 'a: checkWatches "relative" type 3', '-5 MarshallingError', 'ok'),

  {
    reason: 'Removal of one kind of watch',
    isGoneIn39: true,
    scenario: 'watches: check and remove',
    step: /Watches "\/rm" type 4$/,
    field: 'reply.error',
    apache: '-5 MarshallingError',
    corral: '-121 NoWatcher',
  },
  removed(/^a: (check|remove)Watches "\/rm" type [12] \(\d\)$/, 'reply.error'),
  removed(/^a: (create|delete|setData) "\/rm/, /^eventsBefore/),
  {
    reason: 'A check outside a multi',
    scenario: 'frames: check outside a multi',
    step: /^sender of a check/,
    isGoneIn39: true,
  },
  {
    reason: 'create2 in a multi returns the stat',
    scenario: 'multi: writes',
    step: /^a: multi (one of each|sequential|create2 ephemeral)$/,
    field: /^reply\.results\.\d\.(type|stat)$/,
    isGoneIn39: true,
  },
  unreadable('access: each permission alone', /^guest: exists /),
  unreadable('access: events go to those who may read', /^guest: exists /),
  unreadable('sessions: closing', 'a: exists "/closing/locked/e" and watch'),
  restored('access: events go to those who may read', 'guest: setWatches of unreadable nodes'),
  restored('mutations: seed 12', /^a: type 10[15] /),
  restored('mutations: seed 13', /^a: type 105 /),
  {
    reason: 'createSession is not a request',
    scenario: 'frames: types a client must not send',
    step: /createSession/,
  },
  {
    reason: 'A wrong password does not disconnect the owner',
    scenario: 'sessions: a wrong password',
    step: 'what the thief has done',
    field: 'connection of a',
    apache: 'closed',
    corral: undefined,
  },
  {
    reason: 'TTL flags without a TTL, inside a multi',
    scenario: 'multi: flags that contradict the operation',
    step: /^a: multi (create|createContainer) with the TTL flag$/,
    field: /^reply\.(error|results)$/,
  },
  {
    reason: 'A null path inside a multi',
    scenario: 'paths: in every other request',
    step: 'a: check null  at version 99',
    field: /^reply/,
  },
  { reason: 'A null path inside a multi', scenario: 'multi: failures', step: /^a: multi null path/, field: /^reply/ },
  {
    reason: 'A null path inside a multi',
    scenario: 'multiRead',
    step: /^a: multiRead (null path|a write|a check)$/,
    field: 'reply.results',
    corral: undefined,
  },
  {
    reason: 'A null id in an access list',
    scenario: 'access: lists that can be set',
    step: /:null:31\]$/,
    field: 'reply.error',
    apache: '-5 MarshallingError',
    corral: '-114 InvalidAcl',
  },
  {
    reason: 'The order of expanded identities',
    scenario: 'access: the superuser',
    step: /\/super\/closed\/child/,
    field: /acl\.\d\.id$/,
  },
  {
    reason: 'The root counts once',
    scenario: 'paths: in every other request',
    step: 'a: getAllChildrenNumber ""',
    field: 'reply.totalNumber',
  },
  {
    reason: 'The trace mask',
    scenario: 'four-letter words',
    step: 'four-letter "gtmk"',
    field: 'text.0',
    apache: '306',
    corral: '0',
  },
];

/** The differences from the release under test. An entry that does not occur fails the suite. */
export const listedDifferences = allDifferences.filter(({ isGoneIn39 }) => isGoneIn39 !== true || !isApacheSince(3, 9));

function removed(step: RegExp, field: string | RegExp): ListedDifference {
  return {
    reason: 'Removal of one kind of watch',
    scenario: 'watches: check and remove',
    step,
    field,
    isGoneIn39: true,
  };
}

function unreadable(scenario: string, step: string | RegExp): ListedDifference {
  const reason = 'exists needs the permission to read';
  return { reason, scenario, step, field: /^reply\.(error|stat)$/, isGoneIn39: true };
}

function restored(scenario: string, step: string | RegExp): ListedDifference {
  return { reason: 'setWatches needs the permission to read', scenario, step, field: /^eventsBefore/ };
}

function mixed(request: string, field: string, apache: unknown, corral: unknown): ListedDifference {
  const scenario = 'watches: modes mixed on one path';
  const reason = 'Watches of different modes on one path';
  return { reason, scenario, step: `a: ${request}`, field, apache, corral, isGoneIn39: true };
}

function checked(scenario: string, step: string | RegExp, apache: string, corral: string): ListedDifference {
  const reason = 'Whose watches are checked';
  return { reason, scenario, step, field: 'reply.error', apache, corral, isGoneIn39: true };
}

/** Returns whether the entry describes this difference. */
export function covers(listed: ListedDifference, difference: Difference): boolean {
  return (
    listed.scenario === difference.scenario &&
    matches(listed.step, difference.step) &&
    (listed.field === undefined || matches(listed.field, difference.field)) &&
    (!('apache' in listed) || JSON.stringify(listed.apache) === JSON.stringify(difference.apache)) &&
    (!('corral' in listed) || JSON.stringify(listed.corral) === JSON.stringify(difference.corral))
  );
}

function matches(pattern: string | RegExp, text: string): boolean {
  return typeof pattern === 'string' ? pattern === text : pattern.test(text);
}
