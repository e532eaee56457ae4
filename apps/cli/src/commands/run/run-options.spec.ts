import { afterAll, describe, expect, it, jest } from '@jest/globals';
import { Command } from '@commander-js/extra-typings';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { splitWords } from '../../shell/split-words.js';
import { applyOptionsFile } from './options-file.js';
import { runOptionsOf } from './run-options.js';
import { runCommand } from './run.js';

const directory = mkdtempSync(join(tmpdir(), 'corral-run-options-'));
afterAll(() => rmSync(directory, { recursive: true }));

function optionsOf(line: string, yaml?: string) {
  const command = new Command('run').exitOverride();
  runCommand(command, { commands: new Map(), run: async () => 0 });
  let words: readonly string[] = command.parseOptions(splitWords(line)).operands;
  if (yaml !== undefined) {
    writeFileSync(join(directory, 'run.yaml'), yaml);
    words = applyOptionsFile(command, join(directory, 'run.yaml'));
  }
  return runOptionsOf(command.opts(), words, { address: '127.0.0.5', hostname: 'web.example', pid: 7 });
}

describe('the options of corral run', () => {
  it('give the instance and the subscriber one id, and leave the flags of the command alone', () => {
    expect(optionsOf('--service a --port 80 --tag x,y --config s/a --env app --port 81')).toMatchObject({
      command: ['app', '--port', '81'],
      instance: { service: 'a', id: 'web.example-80', address: '127.0.0.5', port: 80, tags: ['x', 'y'] },
      config: { instanceId: 'web.example-80' },
      check: expect.any(Function),
      reload: { kind: 'restart' },
      fileMode: undefined,
    });
  });

  it.each([
    [{}, false],
    [{ KUBERNETES_SERVICE_HOST: '10.96.0.1' }, true],
    [{ SYSTEMD_EXEC_PID: String(process.pid) }, true],
    [{ SYSTEMD_EXEC_PID: String(process.ppid) }, false],
  ])('know from %j whether a shutdown has its whole time: %s', (env, hasWholeTime) => {
    const replaced = jest.replaceProperty(process, 'env', env);
    const { timing } = optionsOf('--service a --port 80 app');
    replaced.restore();
    expect(timing.hasWholeShutdown).toBe(hasWholeTime);
  });

  it('give a guest its check and its configuration, but no instance', () => {
    const replaced = jest.replaceProperty(process, 'env', { CORRAL_GUEST: 'true' });
    const options = optionsOf('--service a --port 80 --config s/a --env app');
    replaced.restore();
    expect(options).toMatchObject({ instance: undefined, isGuest: true, check: expect.any(Function) });
  });

  it('give processes without a port different ids, although containers share a host name and a process id', () => {
    const [first, second] = [1, 2].map(() => optionsOf('--config s/a --env app').config!.instanceId);
    expect(first).toMatch(/^web\.example-7-\w{6}$/);
    expect(second).not.toBe(first);
  });

  it.each([
    ['HUP', { kind: 'signal', signal: 'SIGHUP' }],
    ['http://127.0.0.1:1/-/reload', { kind: 'http' }],
    [`"sh -c 'a && b'"`, { kind: 'command', command: ['sh', '-c', 'a && b'] }],
  ])('read --reload %s', (text, reload) => {
    expect(optionsOf(`--template a:b --reload ${text} -- app`).reload).toMatchObject(reload);
  });

  it.each([
    ['--reload HUP -- /docker-entrypoint.sh /usr/sbin/nginx', 'SIGHUP', { kind: 'nginx' }],
    ['--reload USR2 -- haproxy -W', 'SIGUSR2', { kind: 'haproxy' }],
    ['--reload USR1 -- nginx', 'SIGUSR1', undefined],
    ['--reload HUP --confirm none -- nginx', 'SIGHUP', undefined],
    ['--confirm haproxy -- wrapper', 'SIGUSR2', { kind: 'haproxy' }],
    ['--confirm postgres:port=5433 -- postgres', 'SIGHUP', { kind: 'postgres', connection: 'port=5433' }],
    ['--confirm nginx:/run/nginx.pid --reload reload', undefined, { kind: 'nginx', pidFile: '/run/nginx.pid' }],
    ['--confirm "nginx -T"', undefined, { kind: 'command', command: ['nginx', '-T'] }],
  ])('take the evidence of a reload from %s', (line, signal, confirm) => {
    const { confirm: found, reload } = optionsOf(`--template a:b ${line}`);
    expect(['signal' in reload ? reload.signal : undefined, found]).toEqual([signal, confirm]);
  });

  it.each([
    ['root', { uid: 0 }],
    ['12:34', { uid: 12, gid: 34 }],
    [':34', { gid: 34 }],
  ])('read --file-owner %s', (text, owner) => {
    expect(optionsOf(`--template a:b --file-owner ${text}`).fileOwner).toEqual(owner);
  });

  it.each([
    ['', /nothing to do/],
    ['--service a -- app', /--service requires --port/],
    ['--env -- app', /--env requires --config/],
    ['--config s/a -- app', /--config requires --env, --file or --template/],
    ['--config s --env -- app', /NAMESPACE\/APPLICATION/],
    ['--config s/a --file a.ini', /name the format/],
    ['--check /health -- app', /requires --port/],
    ['--port 70000 -- app', /from 1 to 65535/],
    ['--template a:./a', /named twice/],
    ['--template a:b --reload SIGHUB -- app', /must name a signal/],
    ['--template a:b --reload SIGHUP', /requires a command/],
    ['--template a:b --validate "a {} && b"', /without a shell/],
    ['--template a:b --file-mode 999', /octal/],
    ['--template a:b --max-unavailable 0 -- app', /count from 1/],
    ['--template a:b --max-unavailable 101% -- app', /from 1% to 100%/],
    ['--template a:b --max-unavailable 2', /requires a command/],
    ['--template a:b --confirm http://127.0.0.1:1 -- app', /--confirm requires --reload/],
    ['--template a:b --confirm nginx --reload reload', /nginx:PIDFILE/],
    ['--template a:b --confirm prometheus', /requires --reload/],
    ['--template a:b --confirm gunicorn -- gunicorn --preload app', /--preload/],
    ['--config s/a --env --confirm nginx -- app', /requires --file or --template/],
    ['--template a:b --file-owner no-such-user', /no user "no-such-user"/],
    ['--template a:b --file-owner :', /USER, USER:GROUP or :GROUP/],
    ['--drain 99999999999 -- app', /--drain must be from 0/],
  ])('reject "%s"', (line, error) => {
    expect(() => optionsOf(line)).toThrow(error);
  });

  it.each([
    ['True', true],
    ['FALSE', false],
  ])('read %s in a file as YAML does', (word, exportsEnv) => {
    expect(optionsOf('', `{ config: s/a, file: a.json, env: ${word}, command: app }`)).toMatchObject({ exportsEnv });
  });

  it('come from a file, unless the command line has them', () => {
    const yaml = `{ service: a, port: 80, instance-version: 1.10, metadata: { k: v }, config: s/a, env: false,
      file: [a.yml, "json:b"], file-mode: 0640, command: app "two words" }`;
    expect(optionsOf('--port 81', yaml)).toMatchObject({
      command: ['app', 'two words'],
      instance: { port: 81, version: '1.10', metadata: { k: 'v' } },
      exportsEnv: false,
      files: [{ format: 'yaml' }, { format: 'json', path: 'b' }],
      fileMode: 0o640,
    });
  });

  it.each([
    ['servce: a', /unknown option "servce"; did you mean "service"/],
    ['port: x', /port is invalid/],
    ['port: [1, 2]', /one value/],
    ['env: yes', /true or false/],
    ['- a', /must be a map/],
  ])('reject the file "%s"', (yaml, error) => {
    expect(() => optionsOf('', yaml)).toThrow(error);
  });
});
