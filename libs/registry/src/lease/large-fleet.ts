/**
 * The numbers by which leases are treated differently in a large fleet. The product never changes them. They are properties
 * instead of constants so that the simulated fleet can scale them down, and run the same code with a dozen leases.
 */
export const largeFleet = {
  /** After a takeover or a reconnect, expiry is delayed by this much for each lease of the fleet. */
  graceMsPerLease: 1,
  /** Leases count as moving when all platforms together have written so many records within two seconds. */
  movingWritesMin: 100,
  /**
   * So many tasks on leases run at once. That is enough to keep the ensemble busy, and few enough that other requests on the
   * same connection wait only milliseconds.
   */
  runningTasksMax: 256,
  /** With so many renewals waiting for their write, a caller would wait a second or more. */
  backlogMin: 1000,
  /** So many leases are read at once. */
  readsAtOnce: 500,
  /**
   * Up to this many leases, those of a dead platform are taken over at once. More wait for their heartbeats, which move them anyway, and half
   * of the time to another platform than a takeover would. They do not expire meanwhile.
   */
  promptTakeoverMax: 10_000,
  /** A takeover waits this long for each lease beyond `promptTakeoverMax`. */
  takeoverDelayMsPerLease: 0.3,
};
