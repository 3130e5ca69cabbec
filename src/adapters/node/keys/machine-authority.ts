// Stores the authority with which an invited machine signs its own nodes' certificates.
//
// `host/machines/own-certificates.ts` makes it. Key and certificate share one file, so no crash leaves only one.
import { createHash, X509Certificate } from 'node:crypto';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { makeFolder } from '../files/process-files.ts';
import { CERTS_FOLDER } from './certificates.ts';
import { ownCertificates, type Pem, readPemText, writePrivatePem } from './tls-files.ts';

export const MACHINE_AUTHORITY_FILE: string = join(CERTS_FOLDER, 'machine.pem');

export function hasMachineAuthority(folder: string): boolean {
  return existsSync(join(folder, MACHINE_AUTHORITY_FILE));
}

/** Returns `undefined` if the folder has none. Throws `StartError` if it's damaged, or if other users can read it. */
export function readMachineAuthority(folder: string): Pem | undefined {
  if (!hasMachineAuthority(folder)) return undefined;
  const file = join(folder, MACHINE_AUTHORITY_FILE);
  const both = { file, text: readPemText(file, 'let this user read it') };
  return { certificate: ownCertificates(both, both)[0].toString(), key: both.text };
}

/** Throws `StartError` if the disk refuses it. */
export function writeMachineAuthority(folder: string, { certificate, key }: Pem): void {
  makeFolder(join(folder, CERTS_FOLDER));
  writePrivatePem(join(folder, MACHINE_AUTHORITY_FILE), key + certificate);
}

/** Returns the SHA-256 of a certificate. A token names the inviting machine by it. */
export function pinOf(certificate: string): string {
  return createHash('sha256').update(new X509Certificate(certificate).raw).digest('base64url');
}

/** Returns the SHA-256 of a token's secret. The world stores only that. */
export function digestOfSecret(secret: string): string {
  return createHash('sha256').update(secret).digest('hex');
}
