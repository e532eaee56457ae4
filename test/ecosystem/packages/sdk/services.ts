/** The services of the guide. Each answers `/value` from its configuration, and `/call` with the value of the service `NEXT`. */

const setUp = (declare: string): string => `
${declare}corral = await connect();
${declare}config = await corral.config('shop/web', { schema: z.object({ discount: z.number().max(90) }) });
process.once('SIGTERM', () => corral.close().then(() => process.exit()));`;
const CALL = "(await corral.fetch('http://' + process.env.NEXT + '/value')).text()";

const BODIES = {
  express: `${setUp('const ')}
const app = express();
app.get('/value', (_request, response) => response.json(config.current.discount));
app.get('/call', async (_request, response) => response.send(await ${CALL}));
app.get('/ready', (_request, response) => response.sendStatus(corral.readiness().status));
await corral.register('express', app.listen(process.env.PORT, '127.0.0.1'));`,
  fastify: `${setUp('const ')}
const app = fastify();
app.get('/value', async () => config.current.discount);
app.get('/call', async () => ${CALL});
app.get('/ready', (_request, reply) => reply.code(corral.readiness().status).send());
await corral.register('fastify', app.server);
await app.listen({ port: Number(process.env.PORT), host: '127.0.0.1' });`,
  next: `${setUp('globalThis.')}
const app = next({});
await app.prepare();
await corral.register('next', createServer(app.getRequestHandler()).listen(process.env.PORT, '127.0.0.1'));`,
};

function inBothFormats([name, body]: [string, string]): [string, string][] {
  const imports = Object.entries({
    '{ connect }': '@corral/sdk',
    '{ z }': 'zod',
    '{ createServer }': 'node:http',
    [name]: name,
  });
  return [
    [`${name}.mjs`, imports.map(([what, from]) => `import ${what} from '${from}';\n`).join('') + body],
    [
      `${name}.cjs`,
      `${imports.map(([what, from]) => `const ${what} = require('${from}');\n`).join('')}(async () => {${body}})();`,
    ],
  ];
}

const route = (response: string): string => `export const GET = async () => new Response(${response});`;

export const FILES: Readonly<Record<string, string>> = {
  ...Object.fromEntries(Object.entries(BODIES).flatMap(inBothFormats)),
  'app/value/route.js': route('config.current.discount'),
  'app/call/route.js': route(`await ${CALL}`),
  'app/ready/route.js': route('null, corral.readiness()'),
};

export const NEST_SERVICE = `
import { ConfigClass, CorralModule, CorralReadinessIndicator, fromSchema, ServiceHttp } from '@corral/nest';
import { Controller, Get, ServiceUnavailableException } from '@nestjs/common';
import { NestFactory } from '@nestjs/core';
import { z } from 'zod';

@ConfigClass('')
class Values extends fromSchema(z.object({ discount: z.number().max(90) })) {}

@Controller()
class Routes {
  constructor(private values: Values, private http: ServiceHttp, private readiness: CorralReadinessIndicator) {}
  @Get('value') value() { return this.values.discount; }
  @Get('call') async call() { const corral = this.http; return ${CALL}; }
  @Get('ready') ready() {
    if (this.readiness.check('corral', { requireRegistration: true }).corral.status === 'down') throw new ServiceUnavailableException();
  }
}

const uses = { registerService: { name: 'nest' }, config: { namespace: 'shop', application: 'web' }, http: { services: [process.env.NEXT!] } };
const app = await NestFactory.create({ module: class Root {}, imports: [CorralModule.forRoot(uses), CorralModule.forFeature([Values])], controllers: [Routes] });
await app.enableShutdownHooks().listen(process.env.PORT!, '127.0.0.1');
`;
