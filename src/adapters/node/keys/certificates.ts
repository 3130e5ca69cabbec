// Loads the certificates with which the machines of a world authenticate each other.
//
// Nodes use them for their links, and supervisors for their servers. `bluemarble world certs` makes the files, which
// are in `certs` beside the topology file. They are the authority's certificate, and a certificate and key for each
// local node. The next connection uses renewed files.
import { X509Certificate } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';

import {
  certificatesIn,
  dayOf,
  type CertificateValidity,
  ownCertificates,
  readPemText,
  RenewedFiles,
} from './tls-files.ts';
import { StartError } from '../start-error.ts';

export const CERTS_FOLDER = 'certs';
/** Whose certificate belongs to no node. */
export const OPERATOR = 'operator';
export const AUTHORITY_FILE = 'authority.crt';
/** Whose certificate has nothing to do with other machines. */
const PLAYERS = 'players';
const COPY = '`bluemarble world certs` makes a folder for each machine, whose files belong there';
const RENEW = 'run `bluemarble world certs` again, and copy what it renews';

/** In PEM, as Node's TLS takes them. */
export interface Credentials {
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
}

export interface CertificatesOf {
  /** Where the topology file lies. */
  readonly folder: string;
  /** The node, or whoever else has a certificate of the world. */
  readonly name: string;
  readonly world: string;
}

/** What TLS compares: no name of the Internet, and another one in each world. */
export function certifiedName(name: string, world: string): string {
  return `${name}.${world}.bluemarble`;
}

/** Reads the node and the world from a certificate's alternative name. Returns `undefined` for any other name. */
export function holderOf(altName: string | undefined): Pick<CertificatesOf, 'name' | 'world'> | undefined {
  const [, name, world] = /^DNS:([a-z0-9-]+)\.([a-z0-9-]+)\.bluemarble$/.exec(altName ?? '') ?? [];
  return name === undefined || world === undefined ? undefined : { name, world };
}

/** Names a certificate's holder. A certificate that follows a revoked one has a higher generation. */
export interface CertificateHolder {
  readonly name: string;
  readonly generation: number;
}

/** Returns a certificate's common name. Releases before 0.3.0 issued only generation 0. */
export function certifiedTitle({ name, generation }: CertificateHolder, world: string): string {
  return `${name} of ${world}${generation === 0 ? '' : ` (generation ${generation})`}`;
}

export function generationOf(certificate: X509Certificate | undefined): number {
  return Number(/ \(generation (\d+)\)$/.exec(certificate?.subject ?? '')?.[1] ?? 0);
}

/** Returns the world that issued the certificate of this name. Throws `StartError` if the file can't be read. */
export function certifiedWorld(folder: string, name: string): string | undefined {
  const file = join(folder, CERTS_FOLDER, `${name}.crt`);
  return holderOf(certificatesIn(readPemText(file, COPY), file)[0]?.subjectAltName)?.world;
}

/** Whether the node of this name is to prove itself by a certificate: what else lies in the folder says nothing of that. */
export function hasCertificates(folder: string, name: string): boolean {
  return [AUTHORITY_FILE, `${name}.crt`, `${name}.key`].some((file) => existsSync(join(folder, CERTS_FOLDER, file)));
}

/** Whose certificates lie in the folder with their keys, an operator's first. */
export function certifiedIn(folder: string): readonly string[] {
  const path = join(folder, CERTS_FOLDER);
  const files = existsSync(path) ? readdirSync(path) : [];
  const names = files.filter((file) => file.endsWith('.key')).map((file) => file.slice(0, -'.key'.length));
  const own = names.filter((name) => files.includes(`${name}.crt`) && isOf(name, join(path, `${name}.crt`)));
  return own.toSorted((a, b) => Number(b === OPERATOR) - Number(a === OPERATOR));
}

/** Copies under other names, and certificates for something else, may lie beside those of the world. */
function isOf(name: string, file: string): boolean {
  try {
    const [certificate] = certificatesIn(readPemText(file, COPY), file);
    return certificate?.subjectAltName?.startsWith(`DNS:${name}.`) === true;
  } catch (cause) {
    // What is wrong with it, they read when it is opened.
    if (cause instanceof StartError) return name !== PLAYERS;
    throw cause;
  }
}

export class Certificates {
  readonly #of: CertificatesOf;
  readonly #paths: readonly string[];
  readonly #files: RenewedFiles<Credentials & CertificateValidity>;

  /** Throws `StartError` for what is missing, has ended, or was not issued to this name of this world. */
  constructor(of: CertificatesOf) {
    const folder = join(of.folder, CERTS_FOLDER);
    this.#of = of;
    this.#paths = [AUTHORITY_FILE, `${of.name}.crt`, `${of.name}.key`].map((file) => join(folder, file));
    this.#files = new RenewedFiles(this.#paths, () => this.#read());
  }

  /** For a connection that is made now: the same object until they are renewed. */
  get credentials(): Credentials {
    return this.#files.held;
  }

  get generation(): number {
    return generationOf(new X509Certificate(this.credentials.cert));
  }

  /** What an operator has to do about them; `undefined` where nothing is wrong. */
  trouble(): string | undefined {
    return this.#files.trouble(`the certificate of ${this.#of.name}`, RENEW);
  }

  #read(): Credentials & CertificateValidity {
    const [caFile = '', certFile = '', keyFile = ''] = this.#paths;
    const read = (file: string): string => readPemText(file, COPY);
    const [ca, cert, key] = [read(caFile), read(certFile), read(keyFile)];
    const [certificate] = ownCertificates({ file: certFile, text: cert }, { file: keyFile, text: key });
    // It may hold several, while a world changes its authority.
    const authorities = certificatesIn(ca, caFile);
    const { name, world } = this.#of;
    const issuer = authorities.find((each) => certificate.checkIssued(each) && certificate.verify(each.publicKey));
    const endsAtMs = Math.min(...[certificate, issuer ?? certificate].map(({ validTo }) => Date.parse(validTo)));
    const faults: readonly (readonly [boolean, string])[] = [
      [certificate.checkHost(certifiedName(name, world)) !== undefined, `is not that of ${name} in the world ${world}`],
      [
        issuer !== undefined,
        `was not issued by ${AUTHORITY_FILE} beside it: copy the whole folder from one run of \`bluemarble world certs\``,
      ],
      [endsAtMs > Date.now(), `ended on ${dayOf(endsAtMs)}: ${RENEW}`],
    ];
    const fault = faults.find(([isSo]) => !isSo);
    if (fault !== undefined) throw new StartError(`The certificate ${certFile} ${fault[1]}.`, { mayPass: true });
    if (Date.parse(certificate.validFrom) > Date.now()) {
      const cause = Object.assign(new Error('not yet valid'), { code: 'CERT_NOT_YET_VALID' });
      throw new StartError(
        `The certificate ${certFile} begins on ${certificate.validFrom}: set this machine's clock.`,
        { cause },
      );
    }
    // TLS judges the key of the authority, too, and only when a connection is made.
    ownCertificates({ file: caFile, text: `${cert}\n${String(issuer)}` }, { file: keyFile, text: key });
    return { ca, cert, key, endsAtMs };
  }
}
