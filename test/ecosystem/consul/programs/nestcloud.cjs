// A NestJS application with @nestcloud/config. It prints each greeting that it gets, and answers the greeting "ping" by writing "pong".
const { createRequire } = require('node:module');

const [folder, name] = process.argv.slice(2);
const installed = createRequire(`${folder}/`);
installed('reflect-metadata');
const { Module } = installed('@nestjs/common');
const { NestFactory } = installed('@nestjs/core');
const { CONFIG, CONSUL } = installed('@nestcloud/common');
const { ConfigModule } = installed('@nestcloud/config');
const { ConsulModule } = installed('@nestcloud/consul');

const [host, port] = process.env.CONSUL_HTTP_ADDR.split(':');
const consul = ConsulModule.forRoot({
  host,
  port,
  promisify: true,
  defaults: { token: process.env.CONSUL_HTTP_TOKEN },
});

class AppModule {}
Module({ imports: [consul, ConfigModule.forRootAsync({ name, inject: [CONSUL] })] })(AppModule);

NestFactory.createApplicationContext(AppModule).then((application) => {
  const config = application.get(CONFIG);
  const print = () => process.stdout.write(`got ${JSON.stringify(config.get())}\n`);
  print();
  config.watch('greeting', (greeting) => {
    print();
    if (greeting === 'ping') config.set('greeting', 'pong');
  });
});
