/** The reason of a signal; as an error, even if it is another value. */
export function abortReason(signal: AbortSignal | undefined): Error {
  const reason: unknown = signal?.reason;
  // In a `vm` context, such as a Jest test, a DOMException is no instance of that context's Error.
  return reason instanceof Error || reason instanceof DOMException
    ? reason
    : new Error(`aborted: ${String(reason)}`, { cause: reason });
}
