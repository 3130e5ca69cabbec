// A start that can't be: the configuration or the machine must be changed first.
//
// Thrown by the adapters while a process starts; the process prints the message and exits with 2.
// Never thrown once the process is ready.

/** The message is one sentence that says what to change. */
export class StartError extends Error {
  override readonly name = 'StartError';
  /** Something outside of this process may change by itself, or by a person, who then needs not start anything. */
  readonly mayPass: boolean;

  constructor(message: string, o: ErrorOptions & { readonly mayPass?: boolean } = {}) {
    super(message, o);
    this.mayPass = o.mayPass === true;
  }
}

/** What a machine lacks for some seconds after it has booted: its addresses, DNS, the right time. */
const ARRIVING: ReadonlySet<unknown> = new Set([
  'EADDRNOTAVAIL',
  'ENETUNREACH',
  'ENOTFOUND',
  'EAI_AGAIN',
  'CERT_NOT_YET_VALID',
]);
/** What a machine lacks at one moment and has at another: room, memory, a free port, an installed package. */
const PASSING: ReadonlySet<unknown> = new Set([
  ...ARRIVING,
  ...['ENOSPC', 'EDQUOT', 'ENOMEM', 'EAGAIN', 'EMFILE', 'ENFILE', 'ETXTBSY', 'EADDRINUSE'],
  'ERR_MODULE_NOT_FOUND',
]);

/** Whether the same start may succeed in a moment, though nobody changes anything. */
export function mayPass(cause: unknown): boolean {
  if (!(cause instanceof Error)) return false;
  if (cause instanceof StartError && cause.mayPass) return true;
  return ('code' in cause && PASSING.has(cause.code)) || mayPass(cause.cause);
}

/** Whether an error, or one of its causes, comes from a full disk. */
export function isDiskFull(cause: unknown): boolean {
  if (!(cause instanceof Error)) return false;
  return ('code' in cause && (cause.code === 'ENOSPC' || cause.code === 'EDQUOT')) || isDiskFull(cause.cause);
}

/** Whether a machine that has just booted gets by itself what is missing. */
export function isArriving(cause: unknown): boolean {
  if (!(cause instanceof Error)) return false;
  return ('code' in cause && ARRIVING.has(cause.code)) || isArriving(cause.cause);
}
