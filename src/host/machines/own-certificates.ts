// Issues and renews certificates. An invited machine does so for its own nodes, and trusts whom the topology lists.
//
// Its supervisor calls this at each start, after each change of the topology, and hourly. `certs.ts` uses `certify` too.
// The library that signs is loaded only if something must be signed.
import { hasFile, makeFolder, removeFile } from '../../adapters/node/files/process-files.ts';
import {
  AUTHORITY_FILE,
  CERTS_FOLDER,
  certifiedName,
  certifiedTitle,
  generationOf,
} from '../../adapters/node/keys/certificates.ts';
import { readMachineAuthority, writeMachineAuthority } from '../../adapters/node/keys/machine-authority.ts';
import {
  certificatesIn,
  endOfCertificate,
  type Pem,
  readPem,
  readPemText,
  writePem,
} from '../../adapters/node/keys/tls-files.ts';
import { trustedMachines } from '../../services/topology/network.ts';
import { validGeneration } from '../../services/topology/revocations.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { World } from '../core/world-folder.ts';

/** An authority lasts longer than any world will need it. */
export const AUTHORITY_DAYS = 7_300;
const OWN_DAYS = 365;
const DAY_MS = 86_400_000;
/** A certificate is renewed when less than this share of its lifetime is left. */
const LEFT_MIN = 1 / 3;
const TITLE_HOST_MAX = 36;

/** Returns this machine's authority, and makes it first if the folder has none. Throws `StartError`. */
export async function machineAuthority(folder: string, host: string): Promise<Pem> {
  const found = readMachineAuthority(folder);
  if (found !== undefined) return found;
  const { createAuthority } = await import('../../adapters/pki/authority.ts');
  // TLS finds an authority by its name, so each needs another one.
  const made = await createAuthority(`${host.slice(0, TITLE_HOST_MAX)} ${new Date().toISOString()}`, AUTHORITY_DAYS);
  writeMachineAuthority(folder, readMachineAuthority(folder) ?? made);
  return machineAuthority(folder, host);
}

/**
 * Does nothing in a world that `world invite` hasn't opened. Throws `StartError` if a file can't be read or written.
 */
export async function keepCertificates({
  folder,
  topology,
  here = [],
}: Pick<World, 'folder' | 'topology' | 'here'>): Promise<void> {
  const trusted = trustedMachines(topology).map(({ authority }) => authority);
  if (trusted.length === 0) return;
  const own = readMachineAuthority(folder);
  const certs = `${folder}/${CERTS_FOLDER}`;
  const file = `${certs}/${AUTHORITY_FILE}`;
  const before = hasFile(file) ? readPemText(file, 'let this user read it') : '';
  // After a restore, `world certs` may have given all machines one new authority.
  if (own === undefined && !trusted.some((each) => before.includes(each))) return;
  const certificate = [...new Set([...trusted, own?.certificate ?? ''])].join('');
  if (certificate !== before) writePem({ certificate: file }, { certificate, key: '' });
  if (own === undefined) return;
  for (const name of here) {
    const pair = [`${name}.crt`, `${name}.key`];
    // A crash may have left only the key.
    if (!pair.every((each) => hasFile(`${certs}/${each}`))) for (const each of pair) removeFile(certs, each);
    await certify(own, name, { folder, topology, days: OWN_DAYS, renewsAll: false });
  }
}

export interface Certified {
  readonly name: string;
  readonly folder: string;
  readonly endsAt: string;
  readonly isNew: boolean;
}

/** Issues the certificate of this name, unless the folder has a valid one that lasts long enough. */
export async function certify(
  authority: Pem,
  name: string,
  o: { readonly folder: string; readonly topology: Topology; readonly days: number; readonly renewsAll: boolean },
): Promise<Certified> {
  const { days, renewsAll, topology } = o;
  const folder = `${o.folder}/${CERTS_FOLDER}`;
  const files = { certificate: `${folder}/${name}.crt`, key: `${folder}/${name}.key` };
  const found = readPem(files);
  const endsAtMs = found === undefined ? 0 : endOfCertificate(found, authority);
  const generation = validGeneration(topology, name);
  const [held] = found === undefined || endsAtMs === 0 ? [] : certificatesIn(found.certificate, files.certificate);
  const isRevoked = generationOf(held) < generation;
  // A clock that was ahead has issued it. A clock that is even behind the authority's beginning is wrong now.
  const isEarly = !hasBegun(held) && hasBegun(certificatesIn(authority.certificate, AUTHORITY_FILE)[0]);
  const isNew = renewsAll || isRevoked || isEarly || endsAtMs - Date.now() < LEFT_MIN * days * DAY_MS;
  const reported = (endMs: number): Certified => {
    return { name, folder: o.folder, endsAt: new Date(endMs).toISOString(), isNew };
  };
  if (!isNew) return reported(endsAtMs);
  const { issue } = await import('../../adapters/pki/authority.ts');
  const dnsName = certifiedName(name, topology.world);
  const issued = await issue(authority, { title: certifiedTitle({ name, generation }, topology.world), dnsName, days });
  makeFolder(folder);
  writePem(files, issued);
  return reported(endOfCertificate(issued, authority));
}

function hasBegun(certificate: { readonly validFrom: string } | undefined): boolean {
  return certificate !== undefined && Date.parse(certificate.validFrom) <= Date.now();
}
