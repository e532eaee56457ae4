/** The monotonic clock of the machine, which all its processes share. */
export const monotonicMs = (): number => Number(process.hrtime.bigint() / 1000n) / 1000;
