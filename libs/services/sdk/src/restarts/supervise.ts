/** Turns this process into a supervisor, which its own parent must be able to take for the application. */
import { spawn } from 'node:child_process';
import { Server } from 'node:net';
import { FROM_RELEASE } from '../variables/loaded-variables.js';
import { openOwnConnection } from '../variables/own-connection.js';
import { SIGNALS, SUPERVISED } from './messages.js';
import { Supervisor } from './supervisor.js';

export async function supervise(): Promise<never> {
  unloadVariables();
  const own = await openOwnConnection();
  // A Node.js without the inspector can still supervise an application that has no such preload.
  await releasePorts().catch(() => undefined);
  const supervisor = new Supervisor(own, (variables) => {
    const child = spawn(process.execPath, [SUPERVISED, ...process.execArgv, ...process.argv.slice(1)], {
      env: { ...process.env, ...variables },
      stdio: ['inherit', 'inherit', 'inherit', 'ipc'],
      serialization: 'advanced',
    });
    const pass = (message: unknown): void => void child.send(message as object, () => undefined);
    process.on('message', pass);
    return child.once('exit', () => process.off('message', pass));
  });
  // The handlers of a preload belong to the application, which has its own copy of them. The command tsx hides its handler from
  // `listeners`, and kills this process if that handler does not report a signal.
  for (const signal of SIGNALS) {
    for (const listener of process.listeners(signal)) process.off(signal, listener);
    process.on(signal, () => supervisor.onSignal(signal));
  }
  const { code, signal } = await supervisor.run();
  // systemd takes a death by SIGTERM for a clean stop, and the code 143 for a failure. The signal of a crash would overwrite the core dump.
  if (signal === 'SIGKILL' || SIGNALS.some((each) => each === signal))
    process.removeAllListeners(signal).kill(process.pid, signal);
  process.exit(code);
}

/** A preload may have imported `/env` in this process too. Every later application would inherit those variables, even removed ones. */
function unloadVariables(): void {
  for (const name of [...(process.env[FROM_RELEASE]?.split(',') ?? []), FROM_RELEASE]) delete process.env[name];
}

/**
 * Gives up the ports that the application will ask for: that of `--inspect`, and those of preloads such as a metrics exporter, which
 * Node.js has run in this process too. Such a server is usually unreferenced, so only the inspector can find it.
 */
async function releasePorts(): Promise<void> {
  const inspector = await import('node:inspector/promises');
  inspector.close();
  // The search walks the whole heap, which is not worth its time if Corral is the only preload.
  const options = [...process.execArgv, process.env['NODE_OPTIONS']].join(' ');
  if (options.match(/(?:^|[\s"])(?:-r|--require|--import)\b/g)?.length === 1) return;
  Server.prototype.listen = function (this: Server): Server {
    return this;
  };
  const session = new inspector.Session();
  session.connect();
  const expression = "process.getBuiltinModule('node:net').Server.prototype";
  const { result } = await session.post('Runtime.evaluate', { expression });
  const { objects } = await session.post('Runtime.queryObjects', { prototypeObjectId: result.objectId! });
  const functionDeclaration = 'function () { for (const server of this) if (server.listening) server.close(); }';
  await session.post('Runtime.callFunctionOn', { objectId: objects.objectId, functionDeclaration });
  session.disconnect();
}
