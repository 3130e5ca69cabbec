// The authority of one world: issues the certificates by which its machines know each other.
//
// `host/machines/certs` asks it for `bluemarble world certs`; no other process loads the library behind it. Elliptic
// keys on P-256, since every TLS has them. Times go back an hour: machines whose clocks differ a little believe a new
// certificate at once.
import { createPrivateKey, webcrypto } from 'node:crypto';

import { Integer, Utf8String } from 'asn1js';
import {
  AttributeTypeAndValue,
  BasicConstraints,
  Certificate,
  Extension,
  GeneralName,
  GeneralNames,
  type RelativeDistinguishedNames,
} from 'pkijs';

const ALGORITHM = { name: 'ECDSA', namedCurve: 'P-256' } as const;
const HASH = 'SHA-256';
const DAY_MS = 86_400_000;
const CLOCKS_DIFFER_MS = 3_600_000;
const SERIAL_BYTES = 16;
const LINE = 64;
/** Object identifiers of RFC 5280, and what a DNS name is among the general names. */
const COMMON_NAME = '2.5.4.3';
const BASIC_CONSTRAINTS = '2.5.29.19';
const ALTERNATIVE_NAMES = '2.5.29.17';
const DNS_NAME = 2;

/** A certificate and its private key, in PEM. */
export interface Issued {
  readonly certificate: string;
  readonly key: string;
}

export interface CertificateRequest {
  /** What people read in it. */
  readonly title: string;
  /** What TLS compares. */
  readonly dnsName: string;
  readonly days: number;
}

/** Signs certificates, and has no authority above itself. */
export async function createAuthority(title: string, days: number): Promise<Issued> {
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const constraints = new BasicConstraints({ cA: true, pathLenConstraint: 0 });
  const certificate = blank({ title, issuer: title, days });
  certificate.extensions = [extension(BASIC_CONSTRAINTS, constraints, true)];
  return issued(certificate, keys, keys.privateKey);
}

export async function issue({ certificate, key }: Issued, request: CertificateRequest): Promise<Issued> {
  const issuer = Certificate.fromBER(bytesOf(certificate));
  const bytes = createPrivateKey(key).export({ type: 'pkcs8', format: 'der' });
  const signer = await webcrypto.subtle.importKey('pkcs8', new Uint8Array(bytes), ALGORITHM, false, ['sign']);
  const keys = await webcrypto.subtle.generateKey(ALGORITHM, true, ['sign', 'verify']);
  const names = new GeneralNames({ names: [new GeneralName({ type: DNS_NAME, value: request.dnsName })] });
  const fresh = blank({ ...request, issuer: issuer.subject });
  fresh.extensions = [
    extension(BASIC_CONSTRAINTS, new BasicConstraints({ cA: false }), true),
    extension(ALTERNATIVE_NAMES, names, false),
  ];
  return issued(fresh, keys, signer);
}

function blank(o: {
  readonly title: string;
  readonly issuer: string | RelativeDistinguishedNames;
  readonly days: number;
}): Certificate {
  const certificate = new Certificate();
  const serial = webcrypto.getRandomValues(new Uint8Array(SERIAL_BYTES));
  // A first bit would make it negative, a first byte of zero shorter than it says.
  serial[0] = ((serial[0] ?? 0) & 0x3f) | 0x40;
  certificate.version = 2;
  certificate.serialNumber = new Integer({ valueHex: serial.buffer });
  certificate.subject.typesAndValues = [commonName(o.title)];
  if (typeof o.issuer === 'string') certificate.issuer.typesAndValues = [commonName(o.issuer)];
  else certificate.issuer = o.issuer;
  certificate.notBefore.value = new Date(Date.now() - CLOCKS_DIFFER_MS);
  certificate.notAfter.value = new Date(Date.now() + o.days * DAY_MS);
  return certificate;
}

async function issued(
  certificate: Certificate,
  keys: webcrypto.CryptoKeyPair,
  signer: webcrypto.CryptoKey,
): Promise<Issued> {
  await certificate.subjectPublicKeyInfo.importKey(keys.publicKey);
  await certificate.sign(signer, HASH);
  const key = await webcrypto.subtle.exportKey('pkcs8', keys.privateKey);
  return { certificate: pem('CERTIFICATE', certificate.toSchema(true).toBER()), key: pem('PRIVATE KEY', key) };
}

function commonName(value: string): AttributeTypeAndValue {
  return new AttributeTypeAndValue({ type: COMMON_NAME, value: new Utf8String({ value }) });
}

function extension(extnID: string, value: BasicConstraints | GeneralNames, critical: boolean): Extension {
  return new Extension({ extnID, critical, extnValue: value.toSchema().toBER() });
}

function pem(kind: string, bytes: ArrayBuffer): string {
  const lines =
    Buffer.from(bytes)
      .toString('base64')
      .match(new RegExp(`.{1,${LINE}}`, 'g')) ?? [];
  return [`-----BEGIN ${kind}-----`, ...lines, `-----END ${kind}-----`, ''].join('\n');
}

function bytesOf(certificate: string): Uint8Array {
  return new Uint8Array(Buffer.from(certificate.replaceAll(/-----[^-]+-----|\s/g, ''), 'base64'));
}
