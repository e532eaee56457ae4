import { StartFailedError } from '../server/start-failure.js';

/** MIT Kerberos. */
const LIBRARY = 'libgssapi_krb5.so.2';

const TYPES = {
  gss_buffer: { length: 'size_t', value: 'void *' },
  gss_oid: { length: 'uint32_t', elements: 'void *' },
  gss_oid_set: { count: 'size_t', elements: 'gss_oid *' },
  gss_element: { key: 'const char *', value: 'const char *' },
  gss_store: { count: 'uint32_t', elements: 'gss_element *' },
};

const FUNCTIONS = {
  importName: 'gss_import_name(_Out_ uint32_t *minor, gss_buffer *name, gss_oid *type, _Out_ void **output)',
  acquireCredentials: `gss_acquire_cred_from(_Out_ uint32_t *minor, void *name, uint32_t seconds, gss_oid_set *mechanisms, int usage,
    gss_store *store, _Out_ void **output, void *actualMechanisms, void *actualSeconds)`,
  acceptContext: `gss_accept_sec_context(_Out_ uint32_t *minor, _Inout_ void **context, void *credentials, gss_buffer *input, void *bindings,
    void *client, void *mechanism, _Out_ gss_buffer *output, void *flags, void *seconds, void *delegated)`,
  inquireContext: `gss_inquire_context(_Out_ uint32_t *minor, void *context, _Out_ void **client, _Out_ void **server, void *seconds,
    void *mechanism, void *flags, void *isOurs, void *isOpen)`,
  displayName: 'gss_display_name(_Out_ uint32_t *minor, void *name, _Out_ gss_buffer *output, void *type)',
  wrap: `gss_wrap(_Out_ uint32_t *minor, void *context, int encrypts, uint32_t quality, gss_buffer *input, void *state,
    _Out_ gss_buffer *output)`,
  unwrap: `gss_unwrap(_Out_ uint32_t *minor, void *context, gss_buffer *input, _Out_ gss_buffer *output, void *state, void *quality)`,
  displayStatus: `gss_display_status(_Out_ uint32_t *minor, uint32_t status, int type, gss_oid *mechanism, _Inout_ uint32_t *more,
    _Out_ gss_buffer *output)`,
  releaseBuffer: 'gss_release_buffer(_Out_ uint32_t *minor, _Inout_ gss_buffer *buffer)',
  releaseName: 'gss_release_name(_Out_ uint32_t *minor, _Inout_ void **name)',
  deleteContext: 'gss_delete_sec_context(_Out_ uint32_t *minor, _Inout_ void **context, void *output)',
};

/** A pointer that only the library reads. */
export type Handle = bigint | null;

/** Bytes for the library, or from it. */
interface GssBuffer {
  readonly length: number | bigint;
  readonly value: Buffer | Handle;
}

/** A function of C. It returns a status; results are written into the arguments. */
interface GssFunction {
  (...args: readonly unknown[]): number;
  /** Runs the function on a thread of its own. The last argument is told the status. */
  readonly async: (...args: readonly unknown[]) => void;
}

/** The functions of the system's GSSAPI library that a server needs. */
interface GssapiLibrary extends Readonly<Record<keyof typeof FUNCTIONS, GssFunction>> {
  /** The bytes that the library has written at an address of its own. */
  readonly bytesAt: (address: Handle, length: number) => ArrayBuffer;
}

let library: Promise<GssapiLibrary> | undefined;

/** Loads the library, once for the process. @throws StartFailedError that says what to install */
export function loadGssapiLibrary(): Promise<GssapiLibrary> {
  library ??= load();
  return library;
}

async function load(): Promise<GssapiLibrary> {
  const { default: koffi } = await import('koffi').catch((cause: unknown) => {
    throw new StartFailedError('Kerberos needs the package koffi; install it beside Corral: npm install koffi', {
      cause,
    });
  });
  try {
    const file = koffi.load(LIBRARY);
    for (const [name, members] of Object.entries(TYPES)) koffi.struct(name, members);
    const functions = Object.entries(FUNCTIONS).map(([name, text]) => [name, file.func(`uint32_t ${text}`)]);
    return { ...(Object.fromEntries(functions) as GssapiLibrary), bytesAt: koffi.view };
  } catch (cause) {
    const message = `Kerberos needs ${LIBRARY}; install MIT Kerberos (Debian: libgssapi-krb5-2, Red Hat: krb5-libs)`;
    throw new StartFailedError(message, { cause });
  }
}

/** The library has refused a call. The message is its own. */
export class GssapiError extends Error {
  override readonly name = 'GssapiError';
}

/** The names that client and server have proved to each other. */
export interface Principals {
  readonly client: string;
  readonly server: string;
}

/** What a client's token has led to. */
export interface Acceptance {
  readonly context: Handle;
  /** The next token for the client; empty if there is none. */
  readonly reply: Buffer;
  /** Set once the context is complete. */
  readonly principals: Principals | undefined;
}

const MECHANISM = objectId('2a864886f712010202');
const PRINCIPAL = objectId('2a864886f71201020201');
const ERROR_BITS = 0xffff_0000;
const CONTINUE_NEEDED = 1;
const INDEFINITE = 0xffff_ffff;
const ACCEPT_ONLY = 2;
/** Kinds of status: of GSSAPI, and of Kerberos. */
const [GSSAPI_STATUS, KERBEROS_STATUS] = [1, 2];

/** GSSAPI with Kerberos, at the side of the server, in terms of Node. */
export class Gssapi {
  readonly #library: GssapiLibrary;

  constructor(library: GssapiLibrary) {
    this.#library = library;
  }

  /**
   * The keys of the server. The file is read again at each login.
   * @param principal undefined: every principal in the file
   * @param keytabFile undefined: the system's, `/etc/krb5.keytab` or `KRB5_KTNAME`
   * @throws GssapiError
   */
  acquireCredentials(principal: string | undefined, keytabFile: string | undefined): Handle {
    const { acquireCredentials, importName } = this.#library;
    const name: [Handle] = [null];
    if (principal !== undefined) this.#call(importName, bufferOf(Buffer.from(principal)), PRINCIPAL, name);
    const store = keytabFile === undefined ? null : { count: 1, elements: [{ key: 'keytab', value: keytabFile }] };
    const credentials: [Handle] = [null];
    const mechanisms = { count: 1, elements: [MECHANISM] };
    this.#call(acquireCredentials, name[0], INDEFINITE, mechanisms, ACCEPT_ONLY, store, credentials, null, null);
    return credentials[0];
  }

  /** Checks a client's token, away from the event loop: the library looks into files. @throws GssapiError */
  async accept(credentials: Handle, before: Handle, token: Buffer): Promise<Acceptance> {
    const minor = [0];
    const context: [Handle] = [before];
    const output = emptyBuffer();
    const input = bufferOf(token);
    const status = await new Promise<number>((resolve, reject) => {
      const done = (failure: Error | null, result: number): void => {
        // Until now the library could read the token, so it must not be collected.
        void input;
        if (failure === null) resolve(result);
        else reject(failure);
      };
      const { acceptContext } = this.#library;
      acceptContext.async(minor, context, credentials, input, null, null, null, output, null, null, null, done);
    });
    try {
      const reply = this.#take(output);
      if ((status & ERROR_BITS) !== 0) throw this.#errorOf(status, minor[0]);
      const principals = status === CONTINUE_NEEDED ? undefined : this.#principalsOf(context[0]);
      return { context: context[0], reply, principals };
    } catch (error) {
      this.deleteContext(context[0]);
      throw error;
    }
  }

  /** Signs a message without encrypting it. @throws GssapiError */
  wrap(context: Handle, message: Buffer): Buffer {
    const output = emptyBuffer();
    this.#call(this.#library.wrap, context, 0, 0, bufferOf(message), null, output);
    return this.#take(output);
  }

  /** The content of a signed message. @throws GssapiError if the client has not signed it */
  unwrap(context: Handle, message: Buffer): Buffer {
    const output = emptyBuffer();
    this.#call(this.#library.unwrap, context, bufferOf(message), output, null, null);
    return this.#take(output);
  }

  deleteContext(context: Handle): void {
    if (context !== null) this.#library.deleteContext([0], [context], null);
  }

  #principalsOf(context: Handle): Principals {
    const [client, server]: [[Handle], [Handle]] = [[null], [null]];
    this.#call(this.#library.inquireContext, context, client, server, null, null, null, null, null);
    return { client: this.#nameOf(client), server: this.#nameOf(server) };
  }

  #nameOf(name: [Handle]): string {
    const output = emptyBuffer();
    this.#call(this.#library.displayName, name[0], output, null);
    this.#library.releaseName([0], name);
    return this.#take(output).toString('utf8');
  }

  #call(run: GssFunction, ...args: readonly unknown[]): void {
    const minor = [0];
    const status = run(minor, ...args);
    if ((status & ERROR_BITS) !== 0) throw this.#errorOf(status, minor[0]);
  }

  #errorOf(status: number, minor = 0): GssapiError {
    const details = minor === 0 ? '' : `: ${this.#describe(minor, KERBEROS_STATUS)}`;
    return new GssapiError(`${this.#describe(status, GSSAPI_STATUS)}${details}`);
  }

  #describe(status: number, kind: number | undefined): string {
    const output = emptyBuffer();
    this.#library.displayStatus([0], status, kind, MECHANISM, [0], output);
    return this.#take(output).toString('utf8');
  }

  /** Copies what the library has written, and lets the library free it. */
  #take(output: GssBuffer): Buffer {
    const length = Number(output.length);
    if (length === 0 || output.value === null || Buffer.isBuffer(output.value)) return Buffer.alloc(0);
    const copy = Buffer.from(Buffer.from(this.#library.bytesAt(output.value, length)));
    this.#library.releaseBuffer([0], output);
    return copy;
  }
}

function objectId(hex: string): { readonly length: number; readonly elements: Buffer } {
  const elements = Buffer.from(hex, 'hex');
  return { length: elements.length, elements };
}

function bufferOf(value: Buffer): GssBuffer {
  return { length: value.length, value };
}

function emptyBuffer(): GssBuffer {
  return { length: 0, value: null };
}
