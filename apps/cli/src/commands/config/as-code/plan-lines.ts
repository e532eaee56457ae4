import type { NamespacePlan, PreflightReport, ReleasePlan, ScopePlan } from '@corral/live-config';
import { describeScope, type DocumentDiff, documentId, hasChanges } from '@corral/live-config/internal';

const SIGNS = { added: '+', changed: '~', removed: '-' };
const INSTANCES_MAX = 5;
const DRIFT_MAX = 20;

/** A plan with the answers of the running instances. */
export interface CheckedPlan extends NamespacePlan {
  readonly scopes: readonly (ScopePlan & { readonly preflight?: PreflightReport })[];
}

/** Replaces control characters, because names, values and comments come from other users, and a terminal must not interpret them. */
export const printable = (line: string): string => line.replaceAll(/[\p{Cc}\p{Bidi_Control}]/gu, '?');

export function planLines({ hash, scopes, unchanged }: CheckedPlan): string[] {
  const count = (test: (plan: ScopePlan) => boolean): number => scopes.filter(test).length;
  const invalid = count(({ errors }) => errors.length > 0);
  const summary = `${count(hasChanges)} to change, ${unchanged} unchanged${invalid === 0 ? '' : `, ${invalid} with errors`}`;
  return [...scopes.flatMap((scope) => [...scopeLines(scope), '']), `plan ${hash}: ${summary}`].map(printable);
}

function scopeLines(plan: CheckedPlan['scopes'][number]): string[] {
  const { documents, errors, held, outsideEdits, preflight, release, rollingOut, schemas, scope, unmanaged } = plan;
  const details = [
    ...diffLines(documents),
    ...schemas.map(({ kind, name }) => `${SIGNS[kind]} schema ${name}`),
    ...reachLines(plan),
    ...driftLines(plan.drift),
    ...(unmanaged.length === 0 ? [] : [`kept, unless --prune is given: ${unmanaged.join(', ')}`]),
    ...outsideEdits.map(
      (edit) =>
        `edited outside the folder: release ${edit.release} by ${edit.author}${edit.comment && ` (${edit.comment})`}`,
    ),
    ...(rollingOut === undefined ? [] : [`release ${rollingOut} is being rolled out`]),
    ...(preflight === undefined ? [] : [`preflight: ${preflight.summary}`]),
    ...(plan.warnings ?? []).map((warning) => `warning: ${warning}`),
    ...(held === undefined ? [] : [`held back: ${held}`]),
    ...errors.map((error) => `error: ${error}`),
  ];
  return [
    `${describeScope(scope)} (${release === 0 ? 'new' : `release ${release}`})`,
    ...details.map((line) => `  ${line}`),
  ];
}

export function releasePlanLines(scope: string, plan: ReleasePlan): string[] {
  const { base, documents, requiresApproval, rollbackOf, rollingOut, stages, warnings } = plan;
  const details = [
    ...(rollbackOf === undefined ? [] : [`back to release ${rollbackOf}`]),
    ...diffLines(documents),
    ...driftLines(plan.kept),
    ...reachLines(plan),
    ...(stages === undefined ? ['all subscribers get it at once'] : []),
    ...(requiresApproval ? ['another writer must approve it'] : []),
    ...(rollingOut === undefined ? [] : [`release ${rollingOut} is being rolled out`]),
    ...warnings.map((warning) => `warning: ${warning}`),
  ];
  return [`${scope} (${base === 0 ? 'new' : `release ${base}`})`, ...details.map((line) => `  ${line}`)].map(printable);
}

export function driftLines(keys: ScopePlan['drift'] = []): string[] {
  const names = keys
    .slice(0, DRIFT_MAX)
    .map(({ document, name }) => (name === '' ? document : `${name} in ${document}`));
  const more = keys.length > DRIFT_MAX ? ` and ${keys.length - DRIFT_MAX} more` : '';
  return keys.length === 0
    ? []
    : [`kept, unless --reapply is given, because they were changed elsewhere: ${names.join(', ')}${more}`];
}

export const skippedInWords = (reason: string): string => `the strategy was skipped: ${reason}`;

/** Says whom a change reaches, and in which order. */
function reachLines(plan: ReleasePlan | ScopePlan): string[] {
  const { applications, documents, instances } = plan;
  if (documents.length === 0) return [];
  const more = instances.length > INSTANCES_MAX ? ` and ${instances.length - INSTANCES_MAX} more` : '';
  return [
    ...(applications === undefined ? [] : [`changes the values of ${applications.join(', ') || 'no application'}`]),
    `affects ${instances.slice(0, INSTANCES_MAX).join(', ') || 'no running instance'}${more}`,
    ...stageLines(plan),
  ];
}

export function stageLines({
  groups = [],
  stages = [],
  strategySkipped,
}: Pick<ReleasePlan, 'groups' | 'stages' | 'strategySkipped'>): string[] {
  return [
    ...stages.map(
      ({ gate, soakMs }, i) =>
        `stage ${i + 1}: soaks for ${soakMs / 1000} s${gate === undefined ? '' : `, gate ${gate}`}`,
    ),
    ...groups.map(groupLine),
    ...(strategySkipped === undefined ? [] : [`no stages: ${strategySkipped}`]),
  ];
}

export function groupLine({
  application,
  canaries,
  evidence,
  profiles,
  stage,
  subscribers,
}: NonNullable<ScopePlan['groups']>[number]): string {
  const group = `${application}${profiles.length === 0 ? '' : ` with profile ${profiles.join()}`}`;
  const more = canaries.length > INSTANCES_MAX ? ' and others' : '';
  const first =
    stage === undefined
      ? 'no canary'
      : `canary ${canaries.slice(0, INSTANCES_MAX).join(', ')}${more} in stage ${stage + 1}`;
  return `group ${group} (${subscribers} running): ${first}${evidence === undefined ? '' : `; reports its ${evidence}`}`;
}

export const flagLines = ({ flags = [] }: DocumentDiff): string[] =>
  flags.map(({ after, before, name }) => {
    const sign = SIGNS[before === undefined ? 'added' : after === undefined ? 'removed' : 'changed'];
    return printable(`${sign} flags.${name}: ${[before, after].filter(Boolean).join(' -> ')}`);
  });

/** Each document with its changed values, or its changed lines if it has no values. */
export function diffLines(documents: readonly DocumentDiff[]): string[] {
  return documents.flatMap((document) => {
    const described = new Set(document.flags?.flatMap(({ paths }) => paths));
    const others = document.values
      .filter(({ path }) => !described.has(path))
      .map(({ after, before, kind, path }) => {
        const sides = [before, after].filter((value) => value !== undefined).map((value) => JSON.stringify(value));
        return `${SIGNS[kind]} ${nameOf(path)}: ${sides.join(' -> ')}`;
      });
    const values = [...flagLines(document), ...others];
    const lines = values.length > 0 ? values : (document.text.trimEnd() || 'no visible value changes').split('\n');
    return [`${SIGNS[document.kind]} ${documentId(document)}`, ...lines.map((line) => `    ${line}`)];
  });
}

/** Converts a JSON pointer to the dotted name that `corral config set` takes. */
export const nameOf = (pointer: string): string =>
  pointer.slice(1).replaceAll('/', '.').replaceAll('~1', '/').replaceAll('~0', '~') || '(all)';
