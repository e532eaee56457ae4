/** The only ways in which today's build may answer differently from a release. Each one corrects a wrong result. */
import type { Release } from '../releases.js';
import type { Answer } from './outcome.js';
import type { Step } from './sequences.js';

/** The first step of a sequence after which the two builds differ. */
export interface Divergence {
  readonly step: Step;
  /** The steps before it, oldest first. */
  readonly history: readonly Step[];
  /** The release's answer to the step. */
  readonly released: Answer;
}

export interface AllowedDifference {
  readonly release: Release;
  /** The wrong result of that release. */
  readonly corrects: string;
  readonly applies: (divergence: Divergence) => boolean;
}

const isScripted = ({ history }: Divergence): boolean =>
  history[0]?.body?.['ttlMs'] !== undefined && history[0].body['incarnation'] === undefined;

/** Whether the latest of these acts was the first one. */
const isLatest = ({ history }: Divergence, act: string, ...others: string[]): boolean =>
  history.findLast((step) => [act, ...others].includes(step.act))?.act === act;

const refusesNumberAsText = ({ history, released, step }: Divergence): boolean =>
  JSON.stringify(released).includes('must be integer') &&
  /"content":"port=\d+"/.test(JSON.stringify([...history, step]));

export const ALLOWED_DIFFERENCES: readonly AllowedDifference[] = [
  {
    release: 'd1a46699',
    corrects: 'A schema refused every number of a properties file, because that format has only text.',
    applies: refusesNumberAsText,
  },
  {
    release: 'd1a46699',
    corrects:
      "A script's enable or status was answered with 200, but had no effect on the instance that it had registered.",
    applies: (at) =>
      isScripted(at) &&
      (at.step.act === 'enable' || (at.step.act === 'own status' && isLatest(at, 'override', 'enable', 'register'))),
  },
];
