/**
 * A caller as it is written against release 0.5.0, which keeps its variables and the instances that it calls in `CORRAL_LOCAL_COPY`. It
 * prints both, and ends. Never adapt it to a later API.
 */
import '@corral/sdk/env';
import { stdout } from 'node:process';
import { connect } from '@corral/sdk';

const corral = await connect();
await corral.config('shop/cart');
const pool = corral.pool('shop-db');
await pool.ready();
stdout.write(`${JSON.stringify({ vat: process.env.vat, ports: pool.instances.map(({ port }) => port) })}\n`);
await corral.close();
