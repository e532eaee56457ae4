/** The console in a browser, against an ensemble of three with the demo running. Each view has a suite of its own. */
import { afterAll, beforeAll, jest } from '@jest/globals';
import { describeWith, needsCorral } from '../../../harness/requirements.js';
import { accessSuite } from './access.suite.js';
import { needsChromium } from './browser.js';
import { configurationSuite } from './configuration.suite.js';
import { ConsoleStage } from './console-stage.js';
import { editingSuite } from './editing.suite.js';
import { failoverSuite } from './failover.suite.js';
import { flagsSuite } from './flags.suite.js';
import { keysSuite } from './keys.suite.js';
import { meshSuite } from './mesh.suite.js';
import { operationsSuite } from './operations.suite.js';
import { overviewSuite } from './overview.suite.js';
import { servicesSuite } from './services.suite.js';
import { signInSuite } from './sign-in.suite.js';

// Chromium renders in software: a page that takes 3 s on an idle machine takes 20 s beside the other suites.
jest.setTimeout(300_000);

describeWith('the console', [needsCorral, needsChromium], () => {
  let stage: ConsoleStage;

  beforeAll(async () => {
    stage = await ConsoleStage.start();
  });

  afterAll(() => stage?.stop());

  overviewSuite(() => stage);
  servicesSuite(() => stage);
  configurationSuite(() => stage);
  editingSuite(() => stage);
  keysSuite(() => stage);
  flagsSuite(() => stage);
  operationsSuite(() => stage);
  failoverSuite(() => stage);
  meshSuite(() => stage);
  accessSuite(() => stage);
  signInSuite(() => stage);
});
