/** The output of a command without the notice that it prints when connecting takes over a second, as it can on a busy machine. */
export const withoutWaitingNotice = (output: string): string =>
  output.replace(/^corral: waiting up to \d+ s for .*\n/m, '');
