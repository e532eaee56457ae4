/** Reads the forms in which releases up to 0.6.0 store stages. A damaged record is passed through, for its reader to report. */
import { PERCENT_LABEL, type RolloutSpec, type StageSelector, type StageSpec } from './rollout-spec.js';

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
