import type { Command } from '@commander-js/extra-typings';
import type { Approval, NamespacePolicy, PolicyRules } from '@corral/live-config';
import { describeScope, documentId, utcText } from '@corral/live-config/internal';
import { isDeepStrictEqual } from 'node:util';
import { notes } from '../../command-line/command-table.js';
import { outputOption, show } from '../../output/output-option.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { tableOf } from '../../print-lines.js';
import { diffLines, printable, stageLines } from './as-code/plan-lines.js';
import { awaitRelease, exitUnlessServed, waitingOf } from './await-release.js';
import { confirmedOption, keyFileOption, printWarnings, waitOption } from './document-options.js';
import { readSpec } from './read-spec.js';
import { lastingText } from './schedule.js';
import { withStore } from './with-store.js';

const ofNamespace = (parent: Command, name: string, summary: string) =>
  viaPlatform(parent.command(name)).summary(summary).argument('<namespace>', 'its name').addOption(outputOption());

/** `corral config policy|approvals|approve|reject` */
export function definePolicy(parent: Command): void {
  ofNamespace(parent, 'policy', 'print or set the release rules of a namespace')
    .description(
      'Print the policy of a namespace, or change the rules that a file names: strategies, requiredStrategy, requireApproval, emergencyRequiresAdmin, environmentKeys and watchMs. The value null removes one.',
    )
    .argument('[file]', 'YAML or JSON')
    .addHelpText('after', notes({ examples: ['corral config policy shop'] }))
    .action(async (namespace, file, options) => {
      const policy = await withStore(options, async (store) => {
        if (file === undefined) return store.policy({ namespace });
        const rules = readSpec(file) as PolicyRules;
        // A damaged policy cannot be read, and setting it again is the repair.
        const before = await store.policy({ namespace }).catch(() => undefined);
        const after = await store.changePolicy({ namespace, rules });
        // Scripts read the policy from standard output.
        for (const line of before ? policyChangeLines(before, after) : []) console.error(printable(line));
        return after;
      });
      await show({ output: options.output === 'table' ? 'yaml' : options.output }, policy, () => []);
    });
  ofNamespace(parent, 'approvals', 'list proposed changes, or show one')
    .argument('[id]', 'show this one, with its diff')
    .addHelpText('after', notes({ examples: ['corral config approvals shop'] }))
    .action(async (namespace, id, options) => {
      if (id === undefined) {
        const { approvals: all } = await withStore(options, (store) => store.approvals({ namespace }));
        return show(options, all, () => approvalTable(all));
      }
      const one = await withStore(options, (store) => store.approval({ namespace, id }));
      const schemas = one.schemaDiffs.map((diff) => ({ ...diff, name: `schema ${diff.name}` }));
      return show(options, one, () => [
        ...approvalTable([one]),
        '',
        ...diffLines([...one.documents, ...schemas]).map(printable),
        ...(one.promotedFrom === undefined ? [] : [printable(`promoted from ${one.promotedFrom}`)]),
        ...((one.atMs ?? one.forMs) === undefined ? [] : [timeText(one)]),
        ...stageLines(one).map(printable),
        ...(one.warnings ?? []).map((warning) => printable(`warning: ${warning}`)),
      ]);
    });
  ofNamespace(parent, 'approve', "approve and release another identity's change")
    .argument('<id>', 'as "corral config approvals" lists it')
    .addOption(waitOption())
    .addOption(confirmedOption())
    .addOption(keyFileOption())
    .addHelpText('after', notes({ examples: ['corral config approve bank ID'] }))
    .action((namespace, id, { wait, ...options }) =>
      withStore(options, async (store) => {
        const approval = await store.approve({ namespace, id });
        const [scope, release] = [describeScope(approval.scope), approval.decision?.release];
        printWarnings(approval.warnings);
        if (approval.atMs !== undefined)
          return show(options, approval, () => [`approved ${id}: ${scope} ${timeText(approval)}`]);
        await show(options, approval, () => [
          `approved ${id}: ${release === undefined ? `removed ${scope}` : `${scope} ${release}`}`,
        ]);
        if (wait === undefined || release === undefined) return;
        exitUnlessServed(await awaitRelease(store, scope, release, waitingOf(options, wait)));
      }),
    );
  ofNamespace(parent, 'reject', 'reject or withdraw a proposed change')
    .argument('<id>', 'as "corral config approvals" lists it')
    .argument('<reason>', 'shown to the proposer')
    .addHelpText('after', notes({ examples: ['corral config reject bank ID "not today"'] }))
    .action(async (namespace, id, reason, options) => {
      const approval = await withStore(options, (store) => store.reject({ namespace, id, reason }));
      await show(options, approval, () => [`rejected ${id}`]);
    });
}

const timeText = ({ atMs, forMs }: Approval): string =>
  `is due ${atMs === undefined ? 'when it is approved' : `at ${utcText(atMs)}`}${lastingText(forMs)}`;

const approvalTable = (approvals: readonly Approval[]): string[] =>
  tableOf([
    ['id', 'scope', 'status', 'author', 'changes', 'comment'],
    ...approvals.map(({ author, changes, comment, decision, id, kind, schemas, scope, status }) => [
      id,
      describeScope(scope),
      decision === undefined ? status : `${status} by ${decision.by}`,
      author,
      kind === 'removal'
        ? 'removes everything'
        : [...changes.map(documentId), ...schemas.map((name) => `schema:${name}`)].join(' '),
      decision?.reason ?? comment,
    ]),
  ]);

const rulesOf = ({ strategies, ...rules }: NamespacePolicy): Map<string, unknown> =>
  new Map([
    ...Object.entries<unknown>(rules),
    ...Object.entries(strategies).map(([name, spec]) => [`strategies.${name}`, spec] as const),
  ]);

/** Returns a line for each rule that differs. */
function policyChangeLines(before: NamespacePolicy, after: NamespacePolicy): string[] {
  const [old, fresh] = [rulesOf(before), rulesOf(after)];
  return [...new Set([...old.keys(), ...fresh.keys()])].flatMap((name) => {
    const sides = [old.get(name), fresh.get(name)];
    if (isDeepStrictEqual(sides[0], sides[1])) return [];
    const sign = sides[0] === undefined ? '+' : sides[1] === undefined ? '-' : '~';
    return `${sign} ${name}: ${sides.flatMap((side) => JSON.stringify(side) ?? []).join(' -> ')}`;
  });
}
