import type { Address } from '../../address.js';
import type { ConfigSection } from '../../config-section.js';
import type { Driver, DriverContext } from '../../driver.js';
import { RedisDriver } from './redis-driver.js';

/** Reads the `redis` section, and returns a function that creates the driver once the whole file is known to be valid. */
export function readRedis(section: ConfigSection, local: Address): (context: DriverContext) => Driver {
  section.require('stateFile');
  const first = section.secret('passwordFile');
  const options = {
    local,
    stateFile: section.path('stateFile') ?? '',
    configFile: section.path('configFile'),
    osUser: section.text('osUser'),
    server: section.program(section.text('server') ?? 'redis-server'),
    cli: section.program(section.text('cli') ?? 'redis-cli'),
    cliArguments: section.words('cliArguments') ?? [],
    password: first === undefined ? undefined : { path: section.path('passwordFile') ?? '', first },
  };
  if (options.cliArguments.some((word) => ['-a', '--pass', '-u'].includes(word))) {
    section.fail('cliArguments', 'must not hold a password or a URL, which every user could read; use passwordFile');
  }
  if (options.osUser !== undefined && options.configFile === undefined)
    section.fail('osUser', 'requires configFile, without which the agent does not start the server');
  return (context) => new RedisDriver(options, context);
}
