/** openapi-generator makes clients with its default options, and the programs in `programs/` use them. */
import { beforeAll, expect, it } from '@jest/globals';
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { TestProcess } from '../../harness/index.js';
import { repositoryRoot } from '../../harness/repository.js';
import { describeWith, needsCorral } from '../../harness/requirements.js';
import type { Body } from '../../virtual/contract/support/http-api.js';
import { TeamCluster } from './team-cluster.js';
import { GENERATOR, needsClientTools, needsProgram, PYTHON, run } from './tools.js';

const PROGRAMS = join(repositoryRoot(), 'test/ecosystem/clients/programs');
const JAVA = ['java', '-XX:TieredStopAtLevel=1'];

/** Each function builds its program in the folder of the generated client, and returns the command that runs it. */
const BUILDS: Readonly<Record<string, (cwd: string) => Promise<string[]>>> = {
  go: async (cwd) => {
    cpSync(join(PROGRAMS, 'main.go'), join(cwd, 'program/main.go'));
    await run(['go', 'build', '-mod=mod', '-gcflags=all=-N -l', '-o', 'greeter', './program'], {
      cwd,
      environment: { CGO_ENABLED: '0' },
    });
    return ['./greeter'];
  },
  python: async (cwd) => {
    cpSync(join(PROGRAMS, 'main.py'), join(cwd, 'main.py'));
    return [PYTHON, '-u', 'main.py'];
  },
  java: async (cwd) => {
    cpSync(join(PROGRAMS, 'Main.java'), join(cwd, 'src/main/java/Main.java'));
    await run(['mvn', '-q', '-B', 'compile', 'dependency:build-classpath', '-Dmdep.outputFile=classpath'], { cwd });
    return [...JAVA, '-cp', `target/classes${delimiter}${readFileSync(join(cwd, 'classpath'), 'utf8')}`, 'Main'];
  },
};

describeWith('a generated client', [needsCorral, needsClientTools, ...['go', 'mvn', 'nginx'].map(needsProgram)], () => {
  const cluster = new TeamCluster();
  const generator = (...args: string[]) =>
    run([...JAVA, '-jar', GENERATOR, ...args, '-i', 'openapi.json'], { cwd: cluster.folder });

  beforeAll(async () => {
    const document: Body = (await cluster.api.get('/openapi.json')).body;
    // The clients are made without one field of the answers, as if a later release had added it.
    const { HeldLease } = document.components.schemas;
    delete HeldLease.properties.heartbeatEveryMs;
    HeldLease.required = (HeldLease.required as string[]).filter((name) => name !== 'heartbeatEveryMs');
    writeFileSync(join(cluster.folder, 'openapi.json'), JSON.stringify(document));
  });

  it('has a document that the generator accepts', async () => {
    await expect(generator('validate')).resolves.toBeUndefined();
  });

  it.each(Object.keys(BUILDS))('in %s registers, follows a release, holds a lock and leaves', async (language) => {
    const [name, cwd] = [`greeter-${language}`, join(cluster.folder, language)];
    await generator('generate', '-g', language, '-o', language);
    const [command, ...args] = await BUILDS[language]!(cwd);
    await cluster.publish(name, 'hello');
    const program = new TestProcess(command!, [...args, cluster.url, name], { cwd, stdio: 'pipe' });
    await program.untilOutput(/greeting hello/);
    await cluster.publish(name, 'hi', { emergency: 'a test' });
    await program.untilOutput(/fence \d+\n/);

    const holders = async (): Promise<Body> => (await cluster.api.get(`/v1/locks/${name}`)).body.holders;
    const [instance] = await cluster.instances(name);
    // The program has changed the weight alone, which must leave the tags as they were.
    expect(instance).toMatchObject({ weight: 2, tags: ['a', 'b'], check: { kind: 'tcp' } });
    expect(program.lines).toEqual([
      `registered ${instance.registeredAtMs}`,
      'greeting hello',
      'greeting hi',
      'emergency true',
      `fence ${(await holders())[0].token}`,
    ]);
    expect(await cluster.config(`${name}/releases/2/acknowledgement`)).toMatchObject({ acknowledged: 1 });

    program.child.stdin!.end('\n');
    expect(await program.ended()).toMatchObject({ code: 0 });
    expect([await cluster.instances(name), await holders()]).toEqual([[], []]);
    expect(await cluster.config(`${name}/subscribers`)).toMatchObject({ subscribers: [], ended: [{ ending: 'left' }] });
  });
});
