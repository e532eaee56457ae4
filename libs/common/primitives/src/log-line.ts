const CAUSES_MAX = 16;

/** What a log line says. */
export interface LogEntry {
  /** The time in ISO 8601. */
  readonly time: string;
  readonly level: LogLevel;
  readonly component: string;
  readonly message: string;
  readonly fields?: LogFields | undefined;
}

/**
 * Formats a log line for people: time, level, component, message, then fields as key=value. Control characters are escaped, so it stays one
 * line whatever a client put into it.
 */
export function formatLogLine({ time, level, component, message, fields = {} }: LogEntry): string {
  const shown = Object.entries(fields)
    .filter(([, value]) => value !== undefined)
    .map(([key, value]) => ` ${key}=${formatValue(value)}`);
  return `${time} ${level.toUpperCase().padEnd(5)} ${component.padEnd(9)} ${oneLine(message + shown.join(''))}\n`;
}

/** Returns the message of whatever was thrown, without its causes. It never throws. */
export function messageOf(error: unknown): string {
  return describeError(error instanceof Error ? error.message : error);
}

/** An error and its causes in one line. It never throws, because it runs where a user's error is being handled. */
export function describeError(error: unknown): string {
  try {
    return describeChain(error, CAUSES_MAX);
  } catch {
    return 'an unreadable error';
  }
}

function describeChain(error: unknown, causesLeft: number): string {
  if (!(error instanceof Error)) return String(error);
  // A user's error may have any value as its cause, even itself or an object that cannot be converted to text.
  const isData = typeof error.cause === 'object' && !('stack' in (error.cause ?? {}));
  if (error.cause === undefined || isData || causesLeft === 0) return error.message;
  const cause = describeChain(error.cause, causesLeft - 1);
  return error.message.includes(cause) ? error.message : `${error.message}: ${cause}`;
}

function formatValue(value: unknown): string {
  const text = textOf(value);
  return /^[^\s"=]+$/.test(text) ? text : JSON.stringify(text);
}

function textOf(value: unknown): string {
  if (value instanceof Error) return describeError(value);
  if (typeof value === 'bigint') return String(value);
  return typeof value === 'string' ? value : (JSON.stringify(value) ?? 'undefined');
}

function oneLine(text: string): string {
  return text.replace(/\p{Cc}|[\u2028\u2029]/gu, (character) =>
    character === '\n' ? '\\n' : `\\x${character.charCodeAt(0).toString(16).padStart(2, '0')}`,
  );
}

export type LogLevel = 'debug' | 'info' | 'warn' | 'error';

/** The facts of a log line, written as key=value. */
export type LogFields = Readonly<Record<string, unknown>>;

/** The port through which every package logs. The message is a verb and its object; values go into the fields. */
export type Logger = (level: LogLevel, message: string, fields?: LogFields) => void;

/** Discards everything. */
export const silentLogger: Logger = () => undefined;
