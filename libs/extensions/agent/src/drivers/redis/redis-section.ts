import { parseAddress } from '@corral/run';
import { IsDefined, readSection } from '@corral/server-kit';
import type { SectionReader } from '../../agent-settings.js';
import { IsAddress, IsLine, IsWords } from '../../settings-file.js';
import { RedisDriver } from './redis-driver.js';

class RedisSettings {
  @IsDefined() @IsLine stateFile!: string;
  @IsAddress localAddress?: string;
  @IsLine passwordFile?: string;
  @IsLine configFile?: string;
  @IsLine osUser?: string;
  @IsLine server = 'redis-server';
  @IsLine cli = 'redis-cli';
  @IsWords cliArguments: string[] = [];
}

export const readRedis: SectionReader = (given, file, { address }) => {
  const settings = readSection(new RedisSettings(), given, 'redis', file.problems);
  const { cliArguments, configFile, localAddress = address, osUser, passwordFile } = settings;
  const first = file.secret('redis.passwordFile', passwordFile);
  if (cliArguments.some((word) => ['-a', '--pass', '-u'].includes(word))) {
    file.fail('redis.cliArguments', 'must not hold a password or a URL, which every user could read; use passwordFile');
  }
  if (osUser !== undefined && configFile === undefined)
    file.fail('redis.osUser', 'requires configFile, without which the agent does not start the server');
  const options = {
    local: parseAddress(localAddress)!,
    stateFile: file.path(settings.stateFile),
    configFile: file.path(configFile),
    osUser,
    server: file.program(settings.server),
    cli: file.program(settings.cli),
    cliArguments,
    password: first === undefined ? undefined : { path: file.path(passwordFile!), first },
  };
  return (context) => new RedisDriver(options, context);
};
