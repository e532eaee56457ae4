import './checks.suite.js';
import './dns-aliases.suite.js';
import './faults.suite.js';
import './late-writes.suite.js';
import './leases.suite.js';
import './mesh-rules.suite.js';
import './mesh-versions.suite.js';
import './named-ports.suite.js';
import './processes.suite.js';
import './restarts.suite.js';
import './rotation.suite.js';
import './self-preservation.suite.js';
import './stops.suite.js';
import './xds.suite.js';
import { VirtualStage } from '../support/virtual-stage.js';
import { describeAway } from './away.suite.js';
import { describeRegistryApi } from './registry-api.suite.js';

const openStage = async () => new VirtualStage();

describeAway(openStage);
describeRegistryApi(openStage);
