/** Apache Aries Remote Service Admin: one OSGi container discovers the endpoints of another. The tests build on each other. */
import { afterAll, beforeAll, expect, it } from '@jest/globals';
import { buildDirectory, needsJavaCompiler, needsMaven } from '../../../foreign/support/tools.js';
import { describeWith } from '../../../../../harness/requirements.js';
import { installJavaProject } from '../../support/java-project.js';
import type { ProjectProcess } from '../../support/project-process.js';
import { SESSION_TIMEOUT_MS, SETUP_TIMEOUT_MS, Stage, needsServer } from '../../support/stage.js';

describeWith('Apache Aries RSA discovery', [needsServer, needsJavaCompiler, needsMaven], () => {
  const stage = new Stage();
  let provider: ProjectProcess;
  let consumer: ProjectProcess;

  beforeAll(async () => {
    const startJava = installJavaProject('on-demand/aries');
    await stage.start();
    const startContainer = async (): Promise<ProjectProcess> => {
      const args = [stage.connectString, String(SESSION_TIMEOUT_MS), buildDirectory('felix')];
      const container = stage.own(startJava('projects.AriesDriver', args));
      await stage.expectAnswer(container, 'ready', true);
      return container;
    };
    [provider, consumer] = await Promise.all([startContainer(), startContainer()]);
  }, SETUP_TIMEOUT_MS);

  afterAll(() => stage.close());

  it('discovers the endpoints of another container', async () => {
    for (const id of ['cart', 'pricing', 'stock']) await provider.ask(`add ${id} blue`);
    await stage.expectAnswer(consumer, 'endpoints', { cart: 'blue', pricing: 'blue', stock: 'blue' });
  });

  it('keeps them when the leader is killed, and sees additions, changes and removals', async () => {
    await stage.killLeader();
    await stage.leader();
    // Aries logs a write that fails while it reconnects, and does not retry it.
    await stage.eventually(async () => {
      await provider.ask('modify cart green');
      expect(await consumer.ask('endpoints')).toEqual({ cart: 'green', pricing: 'blue', stock: 'blue' });
    });
    await provider.ask('add search red');
    await provider.ask('remove stock');
    await stage.expectAnswer(consumer, 'endpoints', { cart: 'green', pricing: 'blue', search: 'red' });
  });

  it('drops the endpoints of a killed container when its session expires', async () => {
    await consumer.ask('add billing blue');
    await provider.kill();
    await stage.expectAnswer(consumer, 'endpoints', { billing: 'blue' });
  });
});
