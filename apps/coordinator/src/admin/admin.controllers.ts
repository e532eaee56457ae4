/** The routes of the admin port: commands, health, metrics and the overview page. */
import {
  Controller,
  Get,
  Header,
  Headers,
  HttpCode,
  HttpException,
  HttpStatus,
  Inject,
  Param,
  Post,
  Res,
  ServiceUnavailableException,
} from '@nestjs/common';
import { scrapeMember } from '../metrics/scrape-member.js';
import { COORDINATOR, type Coordinator } from '../server/coordinator.js';
import { CORRAL_VERSION } from '../version.js';
import { type CommandMethod, commandNames, jsonText, readCommandNames, runCommand } from './run-command.js';

const JSON_TYPE = 'application/json; charset=utf-8';

/** The commands of ZooKeeper's AdminServer: `/commands` and `/commands/<name>`. Those that reset something take POST. */
@Controller('commands')
export class CommandsController {
  constructor(@Inject(COORDINATOR) private readonly coordinator: Coordinator) {}

  @Get()
  @Header('Content-Type', JSON_TYPE)
  list(): string {
    return jsonText({ commands: commandNames });
  }

  @Get(':name')
  @Header('Content-Type', JSON_TYPE)
  read(@Param('name') name: string): string {
    return this.#run(name, 'GET');
  }

  @Post(':name')
  @HttpCode(HttpStatus.OK)
  @Header('Content-Type', JSON_TYPE)
  write(@Param('name') name: string): string {
    return this.#run(name, 'POST');
  }

  #run(name: string, method: CommandMethod): string {
    const { kind, body } = runCommand(name, method, this.coordinator, Date.now());
    if (kind === 'wrong-method') throw new HttpException(body, HttpStatus.METHOD_NOT_ALLOWED);
    if (kind === 'unknown') throw new HttpException(body, HttpStatus.NOT_FOUND);
    if (kind === 'not-serving') throw new HttpException(body, HttpStatus.SERVICE_UNAVAILABLE);
    return jsonText(body);
  }
}

/** Liveness for supervisors, readiness for load balancers. */
@Controller('health')
export class HealthController {
  constructor(@Inject(COORDINATOR) private readonly coordinator: Coordinator) {}

  @Get('live')
  live(): { status: string } {
    return { status: 'live' };
  }

  @Get('ready')
  ready(): { status: string; mode: string } {
    const { phase, source } = this.coordinator;
    if (phase !== 'serving' || source === undefined) throw notReady(`the member is ${phase}`);
    const { mode, failure } = source.status();
    if (mode === 'looking') throw notReady('the member is in no ensemble at the moment');
    if (mode === 'read-only') throw notReady(`the member is read-only: ${failure?.message ?? 'it has no quorum'}`);
    return { status: 'ready', mode };
  }
}

function notReady(reason: string): ServiceUnavailableException {
  return new ServiceUnavailableException({ status: 'not ready', reason });
}

/** `/metrics`, for Prometheus. */
@Controller('metrics')
export class MetricsController {
  constructor(@Inject(COORDINATOR) private readonly coordinator: Coordinator) {}

  @Get()
  @Header('Content-Type', 'text/plain; version=0.0.4; charset=utf-8')
  scrape(): Promise<string> {
    return scrapeMember(this.coordinator);
  }
}

/** What this controller needs of a reply; the framework's type would make its package a compile-time need. */
interface TextReply {
  type(contentType: string): TextReply;
  send(text: string): void;
}

const PAGES = {
  '/health/live': 'whether the process answers',
  '/health/ready': 'whether writes are taken',
  '/metrics': 'figures for Prometheus',
  '/commands': 'the names of the commands',
} as const;

/** `/`: what there is, for people who come with a browser and for programs. */
@Controller()
export class OverviewController {
  @Get()
  @Header('Vary', 'Accept')
  overview(@Headers('accept') accept: string | undefined, @Res() reply: TextReply): void {
    if (accept?.includes('text/html') === true) reply.type('text/html; charset=utf-8').send(html());
    else reply.type('application/json; charset=utf-8').send(jsonText({ version: CORRAL_VERSION, pages: PAGES }));
  }
}

function html(): string {
  const pages = Object.entries(PAGES).map(([path, what]) => `<li>${link(path)}: ${what}</li>`);
  const commands = readCommandNames.map((name) => `<li>${link(`/commands/${name}`)}</li>`);
  return [
    '<!doctype html><html lang="en"><meta charset="utf-8"><title>Corral coordinator</title>',
    `<h1>Corral coordinator ${CORRAL_VERSION}</h1>`,
    `<ul>${pages.join('')}</ul><h2>Commands</h2><ul>${commands.join('')}</ul></html>\n`,
  ].join('\n');
}

/** Relative, so that it also leads there behind a proxy. */
function link(path: string): string {
  return `<a href=".${path}">${path}</a>`;
}
