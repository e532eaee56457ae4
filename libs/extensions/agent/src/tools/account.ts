import { AgentSetupError, type Owner } from '@corral/run';
import { execFileSync } from 'node:child_process';
import { basename } from 'node:path';
import { findProgram, type Tool } from './run-tool.js';

/** A user of this machine. */
export interface Account extends Owner {
  readonly name: string;
  readonly home: string;
  readonly hasMoreGroups: boolean;
}

/** Looks a user up by name or number. @throws AgentSetupError if its groups could not be given to a program */
export function accountOf(user: string): Account | undefined {
  const ask = (program: string, ...args: string[]): string =>
    execFileSync(program, args, { encoding: 'utf8', stdio: 'pipe' }).trim();
  let account: Account;
  try {
    const [name = '', , uid, gid, , home = '/'] = ask('getent', 'passwd', '--', user).split(':');
    account = { name, home, uid: Number(uid), gid: Number(gid), hasMoreGroups: ask('id', '-G', '--', name) !== gid };
  } catch {
    return undefined;
  }
  if (account.hasMoreGroups && findProgram('setpriv') === undefined) {
    throw new AgentSetupError(
      `setpriv is required to run programs with the groups of ${account.name}; install util-linux, or run the agent as ${account.name}`,
    );
  }
  return account;
}

/** The tool as a login of this user would run it, with its groups and home directory. Without an account, it runs as the agent. */
export function asUser(account: Account | undefined, tool: Tool): Tool {
  if (account === undefined) return tool;
  const { gid, home, name, uid } = account;
  const env = { HOME: home, USER: name, LOGNAME: name, ...tool.env };
  if (!account.hasMoreGroups) return { ...tool, env, uid, gid };
  // Node.js drops all supplementary groups when it changes the user of a child.
  const args = [`--reuid=${uid}`, `--regid=${gid}`, '--init-groups', '--', tool.program, ...tool.args];
  return { ...tool, env, args, program: 'setpriv', name: tool.name ?? basename(tool.program) };
}
