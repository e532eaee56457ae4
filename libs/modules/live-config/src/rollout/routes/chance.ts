/** How many of some requests were bad. */
export interface Sample {
  readonly bad: number;
  readonly all: number;
}

export const shareOf = ({ all, bad }: Sample): number => bad / (all || 1);

export const pooled = (samples: readonly Sample[]): Sample =>
  samples.reduce((sum, { all, bad }) => ({ all: sum.all + all, bad: sum.bad + bad }), { all: 0, bad: 0 });

/** Larger samples are scaled down, because the work grows with them, and they are significant anyway. */
const SAMPLE_MAX = 5000;

const scaled = ({ all, bad }: Sample): Sample =>
  all <= SAMPLE_MAX ? { all, bad } : { all: SAMPLE_MAX, bad: Math.round((bad * SAMPLE_MAX) / all) };

/** Returns the chance that at least so many of all bad requests fall on `sample` if both sides are alike. That is Fisher's exact test. */
export function chanceOf(sample: Sample, reference: Sample): number {
  const [own, other] = [scaled(sample), scaled(reference)];
  const [bad, all] = [own.bad + other.bad, own.all + other.all];
  let term = Math.exp(logChoose(own.all, own.bad) + logChoose(other.all, other.bad) - logChoose(all, bad));
  let sum = term;
  for (let k = own.bad; k < Math.min(own.all, bad) && term > sum * 1e-4; k += 1)
    sum += term *= ((own.all - k) * (bad - k)) / ((k + 1) * (other.all - bad + k + 1));
  return sum;
}

function logChoose(n: number, k: number): number {
  let sum = 0;
  for (let i = 1; i <= Math.min(k, n - k); i += 1) sum += Math.log((n + 1 - i) / i);
  return sum;
}
