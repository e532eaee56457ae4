/** One call on the way to a read. */
interface Frame {
  /** The position at which the calling function begins. */
  readonly caller: string;
  /** The position of the call, or of the `await`. */
  readonly position: string;
  /** Whether the caller awaits the result, instead of being on the stack. */
  readonly isAwaiting: boolean;
}

/** The calls that have led to a read, the innermost first. The last call alone says too little, because code shares helpers and getters. */
export type ReadSite = readonly Frame[];

/** Returns the site of the running code, which takes some microseconds. */
export function currentSite(): ReadSite {
  return callSites().flatMap((call) => {
    const file = call.getFileName();
    // The frames of Node.js only say which queue has resumed the code.
    if (!file || file.startsWith('node:')) return [];
    return {
      caller: `${file}:${call.getEnclosingLineNumber()}:${call.getEnclosingColumnNumber()}`,
      position: `${call.getLineNumber()}:${call.getColumnNumber()}`,
      isAwaiting: call.isAsync(),
    };
  });
}

/**
 * Whether `later` is another round of the code that has read at `first`. A loop leaves the stack of the code that has begun it at its first
 * `await`, so `later` may lack those callers. It may not lack one that has awaited the result, which may have kept the value.
 */
export function isSameSite(first: ReadSite, later: ReadSite): boolean {
  if (later.length === 0 || later.length > first.length || first[later.length]?.isAwaiting === true) return false;
  return later.every((frame, depth) => isSameCall(first[depth]!, frame));
}

/** A call and the `await` of its result have different positions. */
const isSameCall = (a: Frame, b: Frame): boolean =>
  a.caller === b.caller && (a.position === b.position || a.isAwaiting !== b.isAwaiting);

/** `util.getCallSites` needs Node.js 22, and leaves out the callers that await. */
function callSites(): NodeJS.CallSite[] {
  // eslint-disable-next-line @typescript-eslint/unbound-method -- The function is only put back.
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    Error.prepareStackTrace = (_error, calls) => calls;
    Error.stackTraceLimit = Infinity;
    const trace: { stack?: unknown } = {};
    Error.captureStackTrace(trace, callSites);
    return trace.stack as NodeJS.CallSite[];
  } catch {
    // With --frozen-intrinsics, the stack cannot be had.
    return [];
  } finally {
    Reflect.set(Error, 'prepareStackTrace', prepareStackTrace);
    Reflect.set(Error, 'stackTraceLimit', stackTraceLimit);
  }
}
