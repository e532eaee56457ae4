import { checkNumber, checkOptionNames } from '../values/check-value.js';
import { InvalidInputError, TooLargeError } from '../values/errors.js';
import { limits } from '../values/limits.js';
import { checkName } from '../values/names.js';

/** Selects the instances that have all of these labels. Each label has one value, or a list of which any may match. */
interface ByLabels {
  readonly labels: Readonly<Record<string, string | readonly string[]>>;
}

interface ByPercent {
  /** The percentage of instances, above 0 and at most 100. @fractional */
  readonly percent: number;
}

/** The instances of a stage: those with the labels, a percentage of all, or a percentage of those with the labels. @overlapping */
export type StageSelector = ByLabels | ByPercent | (ByLabels & ByPercent);

/** This label is reserved, because `decodeStages` reads a percentage from it. */
const PERCENT_LABEL = 'corral.stage-percent';

/** One step of a rollout. Stages are cumulative. */
export interface StageSpec {
  readonly name?: string | undefined;
  readonly select: StageSelector;
  /**
   * The percentage that was asked for. Corral sets this field if the stage selects by a hash instead of counting its canaries.
   * @fractional
   */
  readonly requestedPercent?: number | undefined;
  /** The minimum duration of the stage. @fractional */
  readonly soakMs: number;
  /**
   * The name of the gate that must pass. Without a gate, the soak time is enough. If the gate fails because of the release, the release is
   * rolled back.
   */
  readonly gate?: string | undefined;
  /** How long a gate may stay undecided after the soak time before it counts as failed. Default: 10 minutes. @fractional */
  readonly gateTimeoutMs?: number | undefined;
  /** With `manual`, a stage that has passed waits for an operator to promote it. Default: `auto`. */
  readonly promote?: 'auto' | 'manual' | undefined;
}

/** The stages of a rollout. After the last stage, all subscribers get the release, so that needs no stage of its own. */
export interface RolloutSpec {
  readonly stages: readonly StageSpec[];
}

/** The name and labels by which stages select a subscriber. */
export interface InstanceIdentity {
  readonly instanceId: string;
  readonly labels: Readonly<Record<string, string>>;
}

/** These gates are built in. */
export const [APPLIED, AUTO, CONFIRMED, REQUESTS] = ['applied', 'auto', 'confirmed', 'requests'] as const;

/** How long an undecided gate is waited for unless the stage says otherwise. */
export const GATE_TIMEOUT_MS_DEFAULT = 600_000;

const STAGE = {
  name: true,
  select: true,
  requestedPercent: true,
  soakMs: true,
  gate: true,
  gateTimeoutMs: true,
  promote: true,
} as const;

/** Validates a rollout, including the names of its keys. @throws InvalidInputError | TooLargeError naming the field. */
export function checkRolloutSpec(spec: RolloutSpec, gates?: readonly string[], field = 'rollout'): RolloutSpec {
  const { stages } = checkOptionNames(objectAt(field, spec), { stages: true }, field);
  if (!Array.isArray(stages) || stages.length === 0)
    throw new InvalidInputError(`${field}.stages`, 'must hold a stage');
  if (stages.length > limits.stagesMax) {
    throw new TooLargeError(`number of ${field}.stages`, stages.length, limits.stagesMax);
  }
  return { stages: spec.stages.map((stage, i) => checkStage(stage, `${field}.stages[${i}]`, gates)) };
}

/** @throws InvalidInputError */
export function objectAt<T>(field: string, value: T): T {
  if (typeof value === 'object' && value !== null && !Array.isArray(value)) return value;
  throw new InvalidInputError(field, 'must be an object');
}

function checkStage(given: StageSpec, field: string, gates: readonly string[] | undefined): StageSpec {
  // A stage that was copied from a status may have `requestedPercent`, which describes only that rollout.
  const { requestedPercent: _requested, ...stage } = checkOptionNames(objectAt(field, given), STAGE, field);
  checkNumber(`${field}.soakMs`, stage.soakMs, 0);
  if (stage.gateTimeoutMs !== undefined) checkNumber(`${field}.gateTimeoutMs`, stage.gateTimeoutMs, 0);
  if (stage.name !== undefined) checkName(`${field}.name`, stage.name);
  if (stage.gate !== undefined) checkName(`${field}.gate`, stage.gate);
  if (stage.gate !== undefined && gates?.includes(stage.gate) === false) {
    throw new InvalidInputError(
      `${field}.gate`,
      `must be one of ${gates.join(', ')}; define "${stage.gate}" under platform.gates`,
    );
  }
  if (stage.promote !== undefined && stage.promote !== 'auto' && stage.promote !== 'manual') {
    throw new InvalidInputError(`${field}.promote`, 'must be auto or manual');
  }
  return { ...stage, select: checkSelector(stage.select, `${field}.select`) };
}

function checkSelector(select: Partial<ByLabels & ByPercent> | undefined, field: string): StageSelector {
  if (select === undefined) throw new InvalidInputError(field, 'is required; give it labels, a percent or both');
  const { labels = {}, percent } = checkOptionNames(objectAt(field, select), { labels: true, percent: true }, field);
  if (percent !== undefined && (typeof percent !== 'number' || !(percent > 0 && percent <= 100))) {
    throw new InvalidInputError(`${field}.percent`, 'must be a number above 0, at most 100');
  }
  if (Object.keys(objectAt(`${field}.labels`, labels)).length === 0) {
    if (percent === undefined) throw new InvalidInputError(field, 'must have labels or a percent');
    return { percent };
  }
  for (const [key, values] of Object.entries(labels)) {
    checkName(`label of ${field}`, key);
    if (key === PERCENT_LABEL) throw new InvalidInputError(`${field}.labels.${key}`, 'is reserved; use percent');
    const list: readonly unknown[] = Array.isArray(values) ? values : [values];
    if (list.length === 0 || list.some((value) => typeof value !== 'string')) {
      throw new InvalidInputError(`${field}.labels.${key}`, 'must be a string or a list of strings');
    }
  }
  return percent === undefined ? { labels } : { labels, percent };
}

// Reads the forms in which releases up to 0.6.0 store stages. A damaged record is passed through, for its reader to report.

/** A stage that counts its seats was stored as one of 0 %, with its percentage in `seatPercent`. */
type StoredStage = StageSpec & { readonly seatPercent?: number };

export function decodeStages<Spec extends RolloutSpec>(spec: Spec): Spec {
  return Array.isArray(spec?.stages) ? { ...spec, stages: spec.stages.map(decodeStage) } : spec;
}

function decodeStage(stored: StoredStage): StageSpec {
  const { seatPercent, ...stage } = { ...stored, select: decodeSelector(stored?.select) };
  if (seatPercent === undefined) return stage;
  // A percentage above 0 was raised to reach a canary, so the stage selects by hash.
  if ('percent' in stage.select && stage.select.percent > 0) return { ...stage, requestedPercent: seatPercent };
  return { ...stage, select: { ...stage.select, percent: seatPercent } };
}

/** The percentage of a selector with labels was stored as one more label. */
function decodeSelector(select: StageSelector): StageSelector {
  const { [PERCENT_LABEL]: percent, ...labels } = (select as { labels?: Record<string, string> })?.labels ?? {};
  return percent === undefined ? select : { labels, percent: Number(percent) };
}
