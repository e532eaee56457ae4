import './failover-api.suite.js';
import './failover.suite.js';
import './lock-leases.suite.js';
import { VirtualStage } from '../support/virtual-stage.js';
import { describeLocksApi } from './locks.suite.js';
import { describeShardingApi } from './sharding.suite.js';

const openStage = async () => new VirtualStage();

describeLocksApi(openStage);
describeShardingApi(openStage);
