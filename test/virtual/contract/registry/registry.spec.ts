import './checks.suite.js';
import './late-writes.suite.js';
import './leases.suite.js';
import './self-preservation.suite.js';
import { VirtualStage } from '../support/virtual-stage.js';
import { describeAway } from './away.suite.js';
import { describeRegistryApi } from './registry-api.suite.js';

const openStage = async () => new VirtualStage();

describeAway(openStage);
describeRegistryApi(openStage);
