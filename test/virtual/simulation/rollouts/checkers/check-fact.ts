import type { Fact, Truth } from '../truth/truth.js';
import { checkRelease, checkRun, checkWidening } from './containment.js';
import { checkReport } from './reports.js';
import { checkPassedStage } from './stages.js';

/** @throws InvariantViolationError */
export function checkFact(truth: Truth, fact: Fact): void {
  switch (fact.kind) {
    case 'began-to-run':
      return checkRun(truth, fact.process, fact.run);
    case 'released':
      return checkRelease(truth, fact.release);
    case 'reported':
      return checkReport(truth, fact.report);
    case 'widened':
      return checkWidening(truth, fact.release, fact.process);
    case 'stage-passed':
      return checkPassedStage(truth, fact.release, fact.stage);
  }
}
