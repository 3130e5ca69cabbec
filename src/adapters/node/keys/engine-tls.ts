// Builds the TLS options for an engine's driver, from the files that the engine's address names.
//
// The adapters for Redis, Kafka and etcd use them. `cli/engines` checks the files as soon as it gets an address. The
// next connection uses renewed files.
// Invariant: the engine's certificate is checked, whatever the environment says.
import type { EngineAddress, TlsFiles } from '../../../base/engine-address.ts';
import { InvalidInputError } from '../../../base/errors.ts';
import {
  certificatesIn,
  type CertificateValidity,
  ownCertificates,
  privateKeyIn,
  readPemText,
  RenewedFiles,
} from './tls-files.ts';
import { StartError } from '../start-error.ts';

const NAMES: FileNames = { ca: 'ca=FILE', own: 'cert=FILE&key=FILE' };
const NAMES_SHOWN_MAX = 200;
const UNTRUSTED: ReadonlySet<unknown> = new Set([
  'CERT_SIGNATURE_FAILURE',
  'CERT_UNTRUSTED',
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);
/** What a server says of a certificate of ours, or of none. */
const REFUSES_OURS = /^ERR_SSL_.*ALERT_(?:.*CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE|ACCESS_DENIED)/;
/** As Node's TLS takes it: its fields are read anew by each connection. */
export interface EngineTls {
  readonly rejectUnauthorized: true;
  readonly ca: string | undefined;
  readonly cert: string | undefined;
  readonly key: string | undefined;
}

type Pems = Omit<EngineTls, 'rejectUnauthorized'>;

const CURE = "an engine's address names it, so let this user read it there, or name another file";
/** While the files can't be used: text without a certificate trusts nobody, where none at all would trust what Node does. */
const NOBODY: Pems & CertificateValidity = { ca: 'nobody', cert: undefined, key: undefined, endsAtMs: 0 };

/** Returns the parsed address. Throws `StartError` if it's invalid. */
export function parseOrFailStart<Parsed>(parse: () => Parsed): Parsed {
  try {
    return parse();
  } catch (cause) {
    if (cause instanceof InvalidInputError) throw new StartError(`${cause.message}.`, { cause });
    throw cause;
  }
}

/** Faulty files are `refused` by a `StartError`, or `awaited`: no engine is trusted until they are right. */
export type FaultyFiles = 'refused' | 'awaited';

/**
 * `undefined` where the address wants no TLS. A node awaits files, since it can start without an engine: `watchTlsFiles` says
 * what to do about them.
 */
export function engineTls(
  { isSecure, files }: Pick<EngineAddress, 'isSecure' | 'files'>,
  faulty: FaultyFiles,
): EngineTls | undefined {
  if (!isSecure) return undefined;
  if (faulty === 'refused') readTlsFiles(files);
  const renewed = renewedFiles(files);
  let shown = renewed.held;
  return {
    rejectUnauthorized: true,
    // Read first: the others are of the same renewal.
    get ca() {
      shown = renewed.held;
      return shown.ca;
    },
    get cert() {
      return shown.cert;
    },
    get key() {
      return shown.key;
    },
  };
}

/** Throws `StartError`, a sentence that says what to do, for a file that is missing, can't be read or is something else. */
export function readTlsFiles({ ca, cert, key }: TlsFiles): Pems & CertificateValidity {
  const [authority, own, secret] = [ca, cert, key].map((file) =>
    file === undefined ? undefined : { file, text: readPemText(file, CURE) },
  );
  if (authority !== undefined) certificatesIn(authority.text, authority.file);
  if (secret !== undefined && own === undefined) privateKeyIn(secret);
  const [certificate] =
    own === undefined ? [] : secret === undefined ? certificatesIn(own.text, own.file) : ownCertificates(own, secret);
  const endsAtMs = certificate === undefined ? Infinity : Date.parse(certificate.validTo);
  return { ca: authority?.text, cert: own?.text, key: secret?.text, endsAtMs };
}

/** What an operator has to do about files that are named, and renewed, while a node runs; `undefined` where nothing is wrong. */
export function watchTlsFiles(files: TlsFiles): () => string | undefined {
  const renewed = renewedFiles(files);
  return () => {
    const trouble = renewed.trouble(`${files.cert}, which an engine's address names,`, 'renew it');
    return renewed.held === NOBODY ? `${trouble}; until then, this node does not use the engine` : trouble;
  };
}

function renewedFiles(files: TlsFiles): RenewedFiles<Pems & CertificateValidity> {
  const paths = Object.values(files).filter((path) => path !== undefined);
  return new RenewedFiles(paths, () => readTlsFiles(files), NOBODY);
}

// Why an engine can't be reached by TLS, as a sentence that says what to do. The adapters of engines report it as their
// trouble, which `bluemarble status` shows. Drivers wrap what Node reports in errors of their own, several of them where
// an engine has several servers: the first one with a known code counts. Source: Node.js documentation, "X509 certificate
// error codes"; RFC 8446, section 6.2, for the alerts of the other side.

/** How the address of an engine calls files. */
export interface FileNames {
  readonly ca: string;
  readonly own: string;
}

/** The error with all that it was made of, outermost first. */
export function causesOf(
  cause: unknown,
  known: Set<unknown> = new Set(),
): readonly Readonly<Record<string, unknown>>[] {
  if (typeof cause !== 'object' || cause === null || known.has(cause)) return [];
  known.add(cause);
  const inner = [
    ...('errors' in cause && Array.isArray(cause.errors) ? cause.errors : []),
    ...('lastNodeError' in cause ? [cause.lastNodeError] : []),
    ...('cause' in cause ? [cause.cause] : []),
  ];
  return [cause as Readonly<Record<string, unknown>>, ...inner.flatMap((each) => causesOf(each, known))];
}

/** What went wrong in the end: drivers say around it that something did. */
export function reasonOf(cause: unknown): string {
  return tlsFault(cause) ?? String(causesOf(cause).at(-1)?.['message'] ?? cause);
}

/** `undefined` where something else than TLS is at fault. */
export function tlsFault(cause: unknown, names: FileNames = NAMES): string | undefined {
  for (const each of causesOf(cause)) {
    const fault = faultOf(each, names);
    if (fault !== undefined) return fault;
  }
  return undefined;
}

function faultOf(cause: Readonly<Record<string, unknown>>, { ca, own }: FileNames): string | undefined {
  const { code, host, cert } = cause;
  if (UNTRUSTED.has(code))
    return `its certificate is not of an authority that is trusted here: name the file of that authority in the address, as ${ca}`;
  if (code === 'CERT_HAS_EXPIRED') return 'its certificate has expired: renew it on the server';
  if (code === 'CERT_NOT_YET_VALID')
    return 'its certificate is not valid yet: set the clock of this machine, or of the one that issued it';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID')
    return `its certificate is not for ${String(host)}${namesIn(cert)}: use a name that it has, or give it this one`;
  if (code === 'ERR_SSL_WRONG_VERSION_NUMBER') return 'it does not speak TLS at this port: name the port where it does';
  // Node names the address where a connection ended before TLS had begun, and the call that failed where it was lost.
  if (code === 'ECONNRESET' && 'localAddress' in cause)
    return 'it ends connections that begin with TLS: name the port where it speaks TLS';
  if (REFUSES_OURS.test(String(code)))
    return `it takes no certificate of ours, or not this one: name one that it trusts in the address, as ${own}`;
  return undefined;
}

function namesIn(certificate: unknown): string {
  const isNamed = typeof certificate === 'object' && certificate !== null && 'subjectaltname' in certificate;
  return isNamed ? `, but for ${String(certificate.subjectaltname).slice(0, NAMES_SHOWN_MAX)}` : '';
}

/** For the `catch` of an import: names the package, unless it is there and something else is wrong. */
export function missingDriver(name: string, wanted: string): (cause: unknown) => never {
  return (cause) => {
    if (!isMissingDriver(cause)) throw cause;
    throw new StartError(`${wanted} needs the package ${name}, which is not installed: \`npm install ${name}\`.`);
  };
}

/** Whether an import failed because the package is not installed. */
export function isMissingDriver(cause: unknown): boolean {
  return cause instanceof Error && 'code' in cause && cause.code === 'ERR_MODULE_NOT_FOUND';
}
