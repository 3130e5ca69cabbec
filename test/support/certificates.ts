// Certificates of a world for tests: an authority, and folders as the machines of a world have them.
import { webcrypto } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

import { AttributeTypeAndValue, Certificate, Extension, GeneralName, GeneralNames } from 'pkijs';
import { Integer, Utf8String } from 'asn1js';

import { type CertificatesOf, certifiedName } from '../../src/adapters/node/keys/certificates.ts';
import { createAuthority, issue, type Issued } from '../../src/adapters/pki/authority.ts';

export function authority(days: number = 2): Promise<Issued> {
  return createAuthority('the authority of a test', days);
}

/** Puts the certificate of a node into its folder, and says what to open there. */
export async function certify(by: Issued, of: CertificatesOf, days: number = 1): Promise<CertificatesOf> {
  const dnsName = certifiedName(of.name, of.world);
  const { certificate, key } = await issue(by, { title: of.name, dnsName, days });
  const folder = join(of.folder, 'certs');
  mkdirSync(folder, { recursive: true });
  writeFileSync(join(folder, 'authority.crt'), by.certificate);
  writeFileSync(join(folder, `${of.name}.crt`), certificate);
  writeFileSync(join(folder, `${of.name}.key`), key, { mode: 0o600 });
  return of;
}

/** A certificate with an RSA key of 1024 bits, which TLS takes from nobody any more. */
export async function weakCertificate(): Promise<Issued> {
  return (await weakAuthority()).own;
}

/** An authority with such a key, and what it issues for a name to somebody with a strong one. */
export async function weakAuthority(): Promise<{ readonly own: Issued; issue(dnsName: string): Promise<Issued> }> {
  const algorithm = {
    name: 'RSASSA-PKCS1-v1_5',
    hash: 'SHA-256',
    modulusLength: 1024,
    publicExponent: new Uint8Array([1, 0, 1]),
  };
  const keys = await webcrypto.subtle.generateKey(algorithm, true, ['sign', 'verify']);
  const sign = async (own: webcrypto.CryptoKeyPair, title: string, extensions: Extension[]): Promise<Issued> => {
    const certificate = new Certificate();
    certificate.version = 2;
    certificate.serialNumber = new Integer({ value: 1 });
    certificate.subject.typesAndValues = [commonName(title)];
    certificate.issuer.typesAndValues = [commonName('weak')];
    certificate.notBefore.value = new Date(Date.now() - 1_000);
    certificate.notAfter.value = new Date(Date.now() + 90 * 86_400_000);
    if (extensions.length > 0) certificate.extensions = extensions;
    await certificate.subjectPublicKeyInfo.importKey(own.publicKey);
    await certificate.sign(keys.privateKey, 'SHA-256');
    const key = await webcrypto.subtle.exportKey('pkcs8', own.privateKey);
    return { certificate: pem('CERTIFICATE', certificate.toSchema(true).toBER()), key: pem('PRIVATE KEY', key) };
  };
  return {
    own: await sign(keys, 'weak', []),
    async issue(dnsName) {
      const names = new GeneralNames({ names: [new GeneralName({ type: 2, value: dnsName })] }).toSchema().toBER();
      const strong = await webcrypto.subtle.generateKey({ name: 'ECDSA', namedCurve: 'P-256' }, true, [
        'sign',
        'verify',
      ]);
      return sign(strong, 'strong', [new Extension({ extnID: '2.5.29.17', critical: false, extnValue: names })]);
    },
  };
}

function commonName(value: string): AttributeTypeAndValue {
  return new AttributeTypeAndValue({ type: '2.5.4.3', value: new Utf8String({ value }) });
}

function pem(kind: string, bytes: ArrayBuffer): string {
  const lines =
    Buffer.from(bytes)
      .toString('base64')
      .match(/.{1,64}/g) ?? [];
  return [`-----BEGIN ${kind}-----`, ...lines, `-----END ${kind}-----`, ''].join('\n');
}
