import { namesBelow } from '@corral/api/internal';
import { setTimeout as delay } from 'node:timers/promises';
import { withClient } from '../ensemble/with-client.js';
import type { EnsembleNames } from './complete-words.js';

/** A completion that comes later disturbs more than none. */
const ANSWER_MS_MAX = 1000;

/** Asks the ensemble. Without an answer in time, there are no names. */
export const ensembleNames: EnsembleNames = {
  namesBelow: (path, connection) => inTime(withClient(connection, (client) => namesBelow(client, path))),
  pathsFrom: async (text, connection) => {
    const folder = text.slice(0, text.lastIndexOf('/') + 1);
    const names = await ensembleNames.namesBelow(folder.length > 1 ? folder.slice(0, -1) : '/', connection);
    const paths = names.map((name) => `${folder === '' ? '/' : folder}${name}`).filter((path) => path.startsWith(text));
    if (paths.length !== 1 || paths[0] !== text) return paths;
    // The path is complete, so another Tab goes on below it.
    const below = await ensembleNames.namesBelow(text, connection);
    return below.length === 0 ? paths : below.map((name) => `${text}/${name}`);
  },
};

const inTime = (asking: Promise<string[]>): Promise<string[]> =>
  Promise.race([asking.catch(() => []), delay(ANSWER_MS_MAX, [], { ref: false })]);
