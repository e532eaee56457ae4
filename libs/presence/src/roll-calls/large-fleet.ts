/**
 * The limits that only a large fleet reaches. The product never changes them. They are properties instead of constants so that the
 * simulated fleet can scale them down, and run the same code with a dozen leases.
 */
export const largeFleet = {
  /** A roll call names at most so many leases. Each takes about 70 bytes, and the question must fit into a znode with room to spare. */
  absencesMax: 5000,
  /** At most so many of them still have time left. Their next renewal costs a write, so a fleet that is only late is not named at once. */
  earlyAbsencesMax: 200,
  /** So many tasks on leases run at once. That keeps the ensemble busy, and other requests on the connection wait only milliseconds. */
  runningTasksMax: 256,
};
