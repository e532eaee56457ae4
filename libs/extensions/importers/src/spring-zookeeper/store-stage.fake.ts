import type { Client } from '@corral/client';
import type { ConfigStore } from '@corral/live-config';
import { ConfigStage } from '@corral/live-config/testing';
import { beforeEach } from '@jest/globals';

/** New before each test of the file that imports them: a stage, a client, and a store on it. */
export let stage: ConfigStage;
export let client: Client;
export let store: ConfigStore;

beforeEach(async () => {
  stage = new ConfigStage();
  client = await stage.client();
  store = stage.store(client);
});
