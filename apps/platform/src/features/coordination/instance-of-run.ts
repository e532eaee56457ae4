/**
 * Finds the instance that has the name of a run's process. A run does not store its service.
 * Two services may use the same id, and then only the job's own service counts.
 */
export function instanceOfRun<Instance extends { readonly service: string }>(
  job: string,
  namesakes: readonly Instance[],
): Instance | undefined {
  return namesakes.length === 1 ? namesakes[0] : namesakes.find(({ service }) => job.startsWith(`${service}.`));
}
