import { startCorral } from '../../../harness/index.js';
import { describeAway } from '../../../virtual/contract/registry/away.suite.js';
import { Stage } from './stage.js';

describeAway(async () => new Stage(await startCorral()));
