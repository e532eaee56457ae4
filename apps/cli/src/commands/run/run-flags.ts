import { type Command, Option } from '@commander-js/extra-typings';
import { durationMs, listed, wholeNumber } from '../../command-line/parsers.js';
import { viaPlatform } from '../../platform/platform-options.js';
import { namedPortOption } from '../service/filter-options.js';

const repeated = (text: string, before: readonly string[] = []): readonly string[] => [...before, text];

const withProgramFlags = (command: Command) =>
  viaPlatform(command)
    .argument('[command...]', 'what to run, with its arguments')
    .optionsGroup('Register the program:')
    .option('--service <name>', 'register as an instance of this service')
    .option('--port <port>', 'the port that the program listens on', wholeNumber)
    .option('--id <id>', 'instance and subscriber id; HOST-PORT, or HOST-PID-RANDOM')
    .option('--host <name>', 'its host, for "corral evacuate"; the host name [CORRAL_HOST_NAME]')
    .option('--address <host>', 'by default, the local address that reaches Corral')
    .addOption(namedPortOption())
    .option('--region <name>', 'register in this region, and prefer its instances')
    .option('--zone <zone>', 'availability zone')
    .option('--instance-version <text>', 'the version of the program')
    .option('--weight <n>', 'relative share of the load; 1', wholeNumber)
    .option('--tag <tags>', 'tags; repeatable', listed)
    .option('--metadata <key=value>', 'metadata; repeatable', repeated)
    .optionsGroup('Let it call other services:')
    .option(
      '--upstream <name:port>',
      'a port on 127.0.0.1 for SERVICE, SERVICE/PORTNAME or GROUP.active; repeatable. With --mesh, PORT=SERVICE and PORT=failover:GROUP lead through Envoy',
      listed,
    )
    .optionsGroup('Check its health:')
    .option('--check <check>', '/PATH, URL, grpc, none; tcp if there is a --port')
    .option('--check-command <command>', 'healthy if it exits with 0')
    .option('--check-interval <duration>', 'time between checks; 2s', durationMs)
    .option('--check-timeout <duration>', 'time limit of one check; 5s', durationMs)
    .optionsGroup('Give it its configuration:')
    .option('--config <scope>', 'subscribe to NAMESPACE/APPLICATION')
    .option('--profile <names>', 'profiles; the last one wins', listed)
    .option('--env', 'pass values as environment variables')
    .option('--env-prefix <text>', 'prefix of their names')
    .option('--env-allow <names>', 'protected variables that a release may set', listed)
    .option('--key-file <file>', 'keys of encrypted values [CORRAL_CONFIG_KEYS]')
    .option('--once', 'deliver the configuration once; do not subscribe')
    .optionsGroup('Write its files:')
    .option(
      '--file <[format:]path>',
      'write json, yaml, properties or dotenv[-shell|-node|-python]; repeatable',
      repeated,
    )
    .option('--template <source:path>', 'render a Liquid template; repeatable', repeated)
    .option('--validate <command>', 'must accept the new file, {}; repeatable', repeated)
    .option(
      '--file-mode <octal>',
      'permissions of the files; unchanged, but 600 for new ones and for public ones with a secret',
    )
    .option('--file-owner <[user][:group]>', 'owner of the files; unchanged')
    .option('--in-place', 'overwrite the files instead of replacing them');

const withLifecycleFlags = (command: Command) =>
  command
    .optionsGroup('Restart or reload it after a change:')
    .option('--reload <how>', 'restart (default), a signal, a URL to POST to, a command, or none')
    .option(
      '--confirm <how>',
      'evidence of a reload: nginx, haproxy, gunicorn, postgres, prometheus, a URL, a command, or none',
    )
    .option('--reload-interval <duration>', 'least time between two reloads; 1s', durationMs)
    .option('--max-unavailable <n>', 'replicas that may restart at once, such as 2 or 10%; 25%')
    .option('--min-healthy <duration>', 'time healthy before a release is acknowledged; 1s', durationMs)
    .option(
      '--health-timeout <duration>',
      'time to start, or to confirm a reload: 60s; to be healthy after a reload: 10s',
      durationMs,
    )
    .option('--error-pattern <regex>', 'output that means that a reload has failed; that of nginx and HAProxy')
    .optionsGroup('Judge it as a canary:')
    .option('--metrics <path>', "the program's Prometheus endpoint, for rollouts and traffic: /PATH or a URL")
    .option('--request-metric <name[:label]>', 'its counter of requests and status label, if they are unusual')
    .option('--label <key=value>', 'selects rollout stages; repeatable', repeated)
    .optionsGroup('Stop it:')
    .option('--shutdown-timeout <duration>', 'limit of the drain; 25s, or 40s while callers restart', durationMs)
    .option('--drain <duration>', 'fixed time as DRAINING; by default until it is idle, or 5s', durationMs)
    .option(
      '--stop-signal <signal>',
      'stops COMMAND, and drains when received; by default, the signal received, or SIGTERM',
    )
    .option('--stop-timeout <duration>', 'time from that signal to SIGKILL; 30s', durationMs)
    .optionsGroup('Start it while Corral is down:')
    .option('--local-copy <dir>', 'keep what a start during an outage needs')
    .option('--wait <duration>', 'how long a start waits for Corral; 30s', durationMs)
    .optionsGroup('Run it in the mesh:')
    .option('--mesh', 'run Envoy beside COMMAND, with the identity of --service')
    .option('--envoy <path>', 'the Envoy program; envoy [CORRAL_ENVOY]')
    .option('--mesh-platform <hosts>', 'gRPC ports of platforms; 8182 on the hosts of --url', listed)
    .option('--mesh-port <port>', 'inbound port, which is registered; 15006', wholeNumber)
    .addOption(
      new Option('--mesh-protocol <name>', 'of inbound calls; http by default').choices(['http', 'tcp'] as const),
    )
    .option('--mesh-listen <ip:port>', 'for outbound calls; 127.0.0.1:15001')
    .option('--mesh-namespace <name>', 'namespace of the traffic policies; default')
    .option('--mesh-admin <ip:port>', "Envoy's admin interface; it has no authentication")
    .option('--insecure', 'allow COMMAND to accept calls from the network that bypass Envoy')
    .optionsGroup('Options:')
    .option('--options <file>', 'read options and "command" from a YAML file')
    .option('--hide-credentials', "keep Corral's token, login and keys out of the environment of commands; the default")
    .option('--no-hide-credentials', 'pass them on, for a program that calls Corral itself');

export type RunFlags = ReturnType<ReturnType<typeof withProgramFlags>['opts']> &
  ReturnType<ReturnType<typeof withLifecycleFlags>['opts']>;

/** Declares the arguments and flags of `corral run`. One chain of them all is too deep for the compiler to infer. */
export function withFlags(command: Command): Command<[string[]], RunFlags> {
  withProgramFlags(command);
  return withLifecycleFlags(command) as never;
}
