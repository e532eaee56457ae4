import type { CommandUnknownOpts } from '@commander-js/extra-typings';

/** Says so when the environment seems to name an ensemble, but the command is going to use the default one. */
export function reportIgnoredVariable(command: CommandUnknownOpts): void {
  const takesServer = command.options.some((option) => option.attributeName() === 'server');
  if (!takesServer || (command.getOptionValue('server') ?? command.getOptionValue('chosenContext')) !== undefined)
    return;
  const { CORRAL_SERVER, CORRAL_URL } = process.env;
  if (command.options.some((option) => option.long === '--url')) {
    if (CORRAL_URL || command.getOptionValue('url') !== undefined) return;
  } else if (CORRAL_URL && !CORRAL_SERVER) {
    console.error('corral: CORRAL_URL has no effect; this command connects to the ensemble, named by CORRAL_SERVER');
    return;
  }
  const name = ignoredVariable(process.env);
  if (name !== undefined)
    console.error(`corral: ${name} has no effect; the variable for the ensemble is CORRAL_SERVER`);
}

/**
 * A variable such as CORRAL_CONNECT that holds an address, while CORRAL_SERVER is not set. Names with a further underscore belong to platforms and
 * fencing hooks, and values such as `tcp://10.0.0.1:2181` are set by Kubernetes.
 */
export function ignoredVariable(environment: NodeJS.ProcessEnv): string | undefined {
  if (environment['CORRAL_SERVER']) return undefined;
  return Object.keys(environment).find(
    (name) => /^CORRAL_[A-Z]+$/.test(name) && /^[\w.-]+:\d+(,|\/|$)/.test(environment[name] ?? ''),
  );
}
