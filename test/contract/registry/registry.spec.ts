import { VirtualStage } from '../support/virtual-stage.js';
import { describeRegistryApi } from './registry-api.suite.js';

describeRegistryApi(async () => new VirtualStage());
