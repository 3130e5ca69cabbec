// Reads certificates and keys as TLS does, and refuses files that TLS couldn't use.
//
// `players-certificate.ts`, `certificates.ts` and `engine-tls.ts` check their files here before any connection uses them.
// TLS itself throws while a connection is made, or silently passes over the rest of a file.
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { createSecureContext } from 'node:tls';

import { shellWord } from '../../../base/shell-word.ts';
import { encodingOf } from '../files/text-files.ts';
import { StartError } from '../start-error.ts';
import { publishFile } from '../files/publish.ts';

const DAY_MS = 86_400_000;
/** Time enough to copy new ones by hand. */
const ENDS_SOON_MS: number = 14 * DAY_MS;
const BEGINS = /-----BEGIN (?:X509 |TRUSTED )?CERTIFICATE-----/g;
const OTHERS = 0o077;
/** What OpenSSL says of keys and signatures that are too easily broken, by its codes. */
const WEAK: Readonly<Record<string, string>> = {
  ERR_SSL_EE_KEY_TOO_SMALL: 'has a key that is too short',
  ERR_SSL_CA_KEY_TOO_SMALL: 'has an upper certificate whose key is too short',
  ERR_SSL_CA_MD_TOO_WEAK: 'has an upper certificate with an outdated signature',
};

/** Of a file in PEM, also one that Windows saved as UTF-16. Throws `StartError`, which ends with `cure`, where it can't be read. */
export function readPemText(file: string, cure: string): string {
  try {
    return pemText(file);
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : 'unknown error';
    throw unusable(`${file} ${code === 'ENOENT' ? 'is missing' : `can't be read (${String(code)})`}: ${cure}.`, cause);
  }
}

/** All certificates in the text of this file, in their order. Throws `StartError` where TLS would not read each of them. */
export function certificatesIn(text: string, file: string): readonly X509Certificate[] {
  const begins = [...text.matchAll(BEGINS)].map(({ index }) => index);
  if (begins.length === 0) throw unusable(`${file} has no certificate in it: put it there as PEM.`);
  return begins.map((begin, at) => {
    const line = text.slice(0, begin).split('\n').length;
    if (begin > 0 && text[begin - 1] !== '\n') {
      throw unusable(`${file} is damaged: put a line end before "-----BEGIN CERTIFICATE-----" in line ${line}.`);
    }
    try {
      return new X509Certificate(text.slice(begin, begins[at + 1]));
    } catch (cause) {
      throw unusable(
        `${file} is damaged: the certificate that begins in line ${line} is cut off or changed, so copy the file again.`,
        cause,
      );
    }
  });
}

export interface PemText {
  readonly file: string;
  readonly text: string;
}

/**
 * The certificates of a file, its own first, which belong to the private key in the other one. Throws `StartError` where
 * TLS would not show them.
 */
export function ownCertificates(cert: PemText, key: PemText): readonly [X509Certificate, ...X509Certificate[]] {
  const [own, ...upper] = certificatesIn(cert.text, cert.file);
  if (own === undefined || !own.checkPrivateKey(privateKeyIn(key))) {
    throw unusable(`${cert.file} does not belong to the key in ${key.file}: copy both from the same renewal.`);
  }
  try {
    createSecureContext({ cert: cert.text, key: key.text });
  } catch (cause) {
    const { code, message } = cause as NodeJS.ErrnoException;
    const why = WEAK[code ?? ''];
    const what = why === undefined ? `can't be used by TLS (${message})` : `${why} for TLS`;
    throw unusable(`${cert.file} ${what}: renew it with a key of 2048 bits or more, or an elliptic one.`, cause);
  }
  return [own, ...upper];
}

/** Throws `StartError` for a file that holds none, and for one that other users can read. */
export function privateKeyIn({ file, text }: PemText): KeyObject {
  refuseOpenKey(file);
  try {
    return createPrivateKey(text);
  } catch (cause) {
    throw unusable(`${file} has no private key without a passphrase in it: put it there as PEM.`, cause);
  }
}

function refuseOpenKey(file: string): void {
  // Windows keeps access in lists, and shows every file as readable by all.
  if (process.platform === 'win32') return;
  const mode = statSync(file, { throwIfNoEntry: false })?.mode ?? 0;
  if ((mode & OTHERS) === 0) return;
  throw unusable(`Other users can read ${file}: run \`chmod 600 ${shellWord(file)}\`.`);
}

/** Somebody puts the right files there, and the next look finds them. */
function unusable(sentence: string, cause?: unknown): StartError {
  return new StartError(sentence, { cause, mayPass: true });
}

// Certificates that are renewed while the process runs. Files are looked at with each new connection, so nothing has to
// start again, and no timer runs. Invariant: a certificate that works is not given up for one that does not.

export interface CertificateValidity {
  /** Unix ms. */
  readonly endsAtMs: number;
  /** Why some of those who connect will refuse it: better than nothing, and worse than a former one that lasts. */
  readonly flaw?: string | undefined;
}

export class RenewedFiles<Held extends CertificateValidity> {
  readonly #files: readonly string[];
  readonly #read: () => Held;
  #held: Held;
  #newest: Held;
  /** Of the files when they were last read: changed ones have another. */
  #stamp: string;
  #fault: string | undefined;

  /**
   * `read` throws `StartError` for files that can't be used. So does this, unless it is given something to hold until
   * they can.
   */
  constructor(files: readonly string[], read: () => Held, untilUsable?: Held) {
    this.#files = files;
    this.#read = read;
    this.#stamp = untilUsable === undefined ? this.#stampNow() : 'never read';
    this.#held = untilUsable ?? read();
    this.#newest = this.#held;
    this.#fault = this.#held.flaw;
  }

  /** As it is now. */
  get held(): Held {
    this.#look();
    const isWorse = this.#newest.flaw !== undefined && this.#held.flaw === undefined;
    if (!isWorse || this.#held.endsAtMs <= Date.now()) this.#held = this.#newest;
    return this.#held;
  }

  /** What an operator has to do about it; `undefined` where nothing is wrong. `what` ends soon, and `cure` helps. */
  trouble(what: string, cure: string): string | undefined {
    const { endsAtMs } = this.held;
    if (this.#fault !== undefined) return this.#fault + this.#meanwhile();
    if (endsAtMs - Date.now() > ENDS_SOON_MS) return undefined;
    return `${what} ${endsAtMs > Date.now() ? 'ends' : 'ended'} on ${dayOf(endsAtMs)}: ${cure}`;
  }

  #look(): void {
    const stamp = this.#stampNow();
    if (stamp === this.#stamp) return;
    this.#stamp = stamp;
    try {
      this.#newest = this.#read();
      this.#fault = this.#newest.flaw;
    } catch (cause) {
      // Perhaps half of them are copied: the next look is another one.
      if (!(cause instanceof StartError)) throw cause;
      this.#newest = this.#held;
      this.#fault = cause.message.replace(/\.$/, '');
    }
  }

  /** What a faulty file means to those who connect. */
  #meanwhile(): string {
    const { endsAtMs, flaw } = this.#held;
    const isFormer = flaw === undefined && endsAtMs > Date.now();
    const end = Number.isFinite(endsAtMs) ? ` until it ends on ${dayOf(endsAtMs)}` : '';
    return isFormer ? `; the previous one stays in use${end}` : '';
  }

  #stampNow(): string {
    return this.#files.map(stampOf).join();
  }
}

function stampOf(file: string): string {
  try {
    const { mtimeMs, ctimeMs, size, ino } = statSync(file);
    return `${mtimeMs} ${ctimeMs} ${size} ${ino}`;
  } catch (cause) {
    return cause instanceof Error && 'code' in cause ? String(cause.code) : 'unknown';
  }
}

export function dayOf(ms: number): string {
  return new Date(ms).toISOString().slice(0, 10);
}

// The certificates of a world, which `host/machines/certs` makes: written whole, and keys for their owner alone.

const OWNER_ONLY = 0o600;

const EVERYBODY = 0o644;

interface PemFiles {
  readonly certificate: string;
  readonly key: string;
}

/** A certificate and its private key. */
export interface Pem {
  readonly certificate: string;
  readonly key: string;
}

/** `undefined` when neither is there. Throws `StartError` when one of them is missing or can't be read. */
export function readPem(files: PemFiles): Pem | undefined {
  const certificate = textOf(files.certificate);
  const key = textOf(files.key);
  if (certificate === undefined && key === undefined) return undefined;
  if (certificate !== undefined && key !== undefined) return { certificate, key };
  const [there, missing] = key === undefined ? [files.certificate, files.key] : [files.key, files.certificate];
  throw new StartError(`${there} is there, and ${missing} is not: put it back, or remove both for new ones.`);
}

/** Throws `StartError` when the disk does not take them. The key is written first, so that no certificate lacks it. */
export function writePem(files: Pick<PemFiles, 'certificate'> & Partial<PemFiles>, { certificate, key }: Pem): void {
  if (files.key !== undefined) write(files.key, key, OWNER_ONLY);
  write(files.certificate, certificate, EVERYBODY);
}

/** Writes a file that only its owner can read. Throws like `writePem`. */
export function writePrivatePem(file: string, text: string): void {
  write(file, text, OWNER_ONLY);
}

/** In Unix ms; 0 for one that another authority has issued, and for one that is damaged. */
export function endOfCertificate({ certificate, key }: Pem, authority: Pem): number {
  const issuer = new X509Certificate(authority.certificate);
  try {
    const own = new X509Certificate(certificate);
    return own.verify(issuer.publicKey) && own.checkPrivateKey(createPrivateKey(key)) ? Date.parse(own.validTo) : 0;
  } catch (cause) {
    if (cause instanceof Error && 'code' in cause) return 0;
    throw cause;
  }
}

/** PEM is ASCII. Other bytes stand in comments, or in a file that the caller refuses with better words. */
function pemText(file: string): string {
  const bytes = readFileSync(file);
  return new TextDecoder(encodingOf(bytes)).decode(bytes);
}

function textOf(file: string): string | undefined {
  try {
    return pemText(file);
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
    if (code === 'ENOENT') return undefined;
    throw new StartError(`${file} can't be read (${String(code)}): let this user read it.`, { cause });
  }
}

function write(file: string, text: string, mode: number): void {
  try {
    publishFile(file, [text], mode);
  } catch (cause) {
    const code = cause instanceof Error && 'code' in cause ? cause.code : undefined;
    throw new StartError(`${file} can't be written (${String(code)}): make room, and let this user write there.`, {
      cause,
    });
  }
}
