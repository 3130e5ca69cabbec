// Checks what `world deploy kubernetes` is asked for, and fits further realms to the files that the project has.
//
// `deploy.ts` calls it. A realm takes its image and its backup from `kubernetes.yaml`, and its authority from `keys`.
import { bucketAddress, s3Address } from '../../adapters/buckets/address.ts';
import { writeProjectFile } from '../../adapters/node/files/deploy-files.ts';
import { keepFolderOutOfGit } from '../../adapters/node/files/keep-out-of-git.ts';
import { hasFile, makeFolder } from '../../adapters/node/files/process-files.ts';
import { readTextFile } from '../../adapters/node/files/text-files.ts';
import { AUTHORITY_FILE, CERTS_FOLDER, OPERATOR } from '../../adapters/node/keys/certificates.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { Terminal } from '../../adapters/node/terminal.ts';
import { NO_REALMS_OPTION } from '../../services/topology/realm-faults.ts';
import { realmsOf } from '../../services/topology/realms.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { REALM_NAME_MAX } from '../../wire/topology/realms.ts';
import { allowsRealms } from '../../world/maps/realms-option.ts';
import { readPlaces } from '../core/topology-file.ts';
import { AUTHORITY_KEY_FILE, makeCertificates } from '../machines/certs.ts';
import { realmSecret } from './pods.ts';
import { OUT, type Project } from './project.ts';
import { OPERATOR_SECRET, type RealmFacts, realmKeysFile, realmNodes } from './realm-manifest.ts';
import { serverBackup } from './server-plan.ts';

const MANIFEST = `${OUT}/kubernetes.yaml`;
const TOPOLOGY = `${OUT}/topology.json`;
const KEYS = `${OUT}/keys`;
/** The StatefulSets of `kubernetes.yaml` may have these names. */
const NAMES_TAKEN: readonly string[] = ['node', 'global', 'region', 'gateway'];
/** `world certs` has the same default. */
const CERTIFICATE_DAYS = 365;
const OWNER_ONLY = 0o600;

interface RealmOptions {
  readonly folder: string;
  readonly targets: readonly string[];
  readonly domain: string | undefined;
  readonly backup: string | undefined;
  readonly image: string | undefined;
}

/**
 * Returns the bucket's address as a world stores it. The default is the present manifest's, so that a new image can't
 * drop the restore. Throws `StartError` if pods couldn't back up there.
 */
export function clusterBackup(project: Project, options: Pick<RealmOptions, 'folder' | 'backup'>): string | undefined {
  const { folder, backup = backupIn(readTextFile(`${folder}/${MANIFEST}`) ?? '', undefined) } = options;
  if (backup === undefined) return undefined;
  if (s3Address(backup) !== undefined) return serverBackup(project, backup);
  throw new StartError('Pods share no folder, so they need a bucket in S3. Write --backup s3://my-bucket/my-game.');
}

/** Throws `StartError` if a realm couldn't join the world that the project's files describe. It writes nothing. */
export function planRealms(names: readonly string[], project: Project, options: RealmOptions): readonly RealmFacts[] {
  const { folder, targets, domain } = options;
  if (targets.some((target) => target !== 'kubernetes'))
    throw new StartError('--realm writes only manifests of Kubernetes. Leave the other targets out.');
  if (!allowsRealms(project.features)) throw new StartError(`${NO_REALMS_OPTION}, and publish it first.`);
  const manifest = readTextFile(`${folder}/${MANIFEST}`);
  if (manifest === undefined)
    throw new StartError(`A realm joins the world of ${MANIFEST}. First run this command without --realm.`);
  if (!hasFile(`${folder}/${KEYS}/${AUTHORITY_KEY_FILE}`))
    throw new StartError(`A realm needs certificates from your world's keys. Put that folder at ${KEYS}.`);
  if (domain === undefined)
    throw new StartError('Realms send players to each other. Add --domain with the name that players call today.');
  const topology = readPlaces(`${folder}/${TOPOLOGY}`);
  const image = options.image ?? /^ +image: "?([^\s"]+)/m.exec(manifest)?.[1];
  if (image === undefined) throw new StartError(`${MANIFEST} names no image. Add --image REGISTRY/NAME:TAG.`);
  const shared = { topology, image, domain, worldFile: project.worldFile, backup: backupIn(manifest, options.backup) };
  return [...new Set(names)].map((name) => ({ ...shared, name: checkedName(name, topology) }));
}

/** A realm with another bucket would never get its part of a restore. */
function backupIn(manifest: string, given: string | undefined): string | undefined {
  const found = /--backup["']?[\s,=-]+["']?(s3:[^\s"',\]]+)/.exec(manifest)?.[1];
  if (given === undefined || bucketAddress(given) === found) return found;
  throw new StartError(
    `A realm backs up with its world, and ${MANIFEST} doesn't name that bucket. Leave --backup out.`,
  );
}

function checkedName(name: string, topology: Topology): string {
  if (!/^[a-z](?:[a-z\d-]*[a-z\d])?$/.test(name) || name.length > REALM_NAME_MAX)
    throw new StartError(
      `A realm can't be called "${name}" on Kubernetes. Use up to ${REALM_NAME_MAX} small letters, digits and inner hyphens, and begin with a letter.`,
    );
  if (NAMES_TAKEN.includes(name) || realmsOf(topology).some((realm) => realm.name === name))
    throw new StartError(`${MANIFEST} already uses the name ${name}. Choose another one for the realm.`);
  return name;
}

/** Makes or renews the realm's certificates, and writes them as secrets into a file that Git and the image leave out. */
export async function writeRealmKeys(
  folder: string,
  { name }: RealmFacts,
  terminal: Terminal,
): Promise<{ readonly file: string; readonly state: string }> {
  const [out, added] = [`${folder}/${KEYS}`, realmNodes(name)];
  const wanted = { out, added, days: CERTIFICATE_DAYS, renewsAll: false, isJson: false };
  await makeCertificates({ ...wanted, topologyFile: `${folder}/${TOPOLOGY}` }, { ...terminal, print: () => {} });
  const pair = (home: string, holder: string): readonly string[] =>
    ['crt', 'key'].map((end) => `${out}/${home}/${CERTS_FOLDER}/${holder}.${end}`);
  const ofPods = added.flatMap((node) => pair(node.host, node.name));
  const ofOperator = [`${out}/${OPERATOR}/${CERTS_FOLDER}/${AUTHORITY_FILE}`, ...pair(OPERATOR, OPERATOR)];
  const text = [secret(realmSecret(name), ofPods), secret(OPERATOR_SECRET, ofOperator)].join('---\n');
  const file = `${OUT}/${realmKeysFile(name)}`;
  const found = readTextFile(`${folder}/${file}`);
  keepFolderOutOfGit(makeFolder(`${folder}/${file}`.replace(/[^/]+$/, '')));
  if (found !== text) writeProjectFile(`${folder}/${file}`, text, OWNER_ONLY);
  return { file, state: found === undefined ? 'written' : found === text ? 'unchanged' : 'replaced' };
}

function secret(name: string, files: readonly string[]): string {
  const lines = files.map((file) => `  ${file.split('/').at(-1)}: ${btoa(readTextFile(file) ?? '')}\n`);
  return `apiVersion: v1\nkind: Secret\nmetadata: { name: ${name} }\ndata:\n${lines.join('')}`;
}
