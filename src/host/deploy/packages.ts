// Lists the optional packages that a game's servers load.
import { usesSmtp } from '../../adapters/mail/smtp.ts';
import { packagesOfLevels } from '../../adapters/node/code/level-files.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { LogIns } from '../../wire/accounts/log-ins.ts';
import type { Feature } from '../../world/core/feature.ts';
import { mailerOf } from '../../world/core/world-setup.ts';
import { hasEffects } from '../../world/sagas/effects.ts';

export interface NeededPackage {
  readonly name: string;
  readonly purpose: string;
}

/** An address that begins with `scheme` needs the package. etcd also works without one. */
const DRIVERS = [
  { scheme: 'postgres', name: 'pg', purpose: 'the archive' },
  { scheme: 'redis', name: 'ioredis', purpose: 'the cache' },
  { scheme: 'kafka', name: '@platformatic/kafka', purpose: 'the streams' },
  { scheme: 's3:', name: '@aws-sdk/client-s3', purpose: 'the backup' },
] as const;

const FOR_LOG_INS = ['jose', 'openid-client'];
const FOR_MAILS = 'nodemailer';
const FOR_STORES = ['stripe', '@apple/app-store-server-library', '@googleapis/androidpublisher'];
/** A running world finds none of these if it started without it. */
export const SERVER_PACKAGES: readonly string[] = [
  ...FOR_LOG_INS,
  FOR_MAILS,
  ...FOR_STORES,
  ...DRIVERS.map(({ name }) => name),
];

/** `topology` belongs to the project's world, if it has one. */
export function neededPackages(
  logIns: LogIns,
  topology: Topology | undefined,
  features: readonly Feature[],
): readonly NeededPackage[] {
  const addresses = [...Object.values(topology?.engines ?? {}), topology?.backup?.to].map(String);
  const issuer = Object.keys(logIns).find((name) => typeof logIns[name] === 'object');
  const forLogIns = issuer === undefined ? [] : FOR_LOG_INS;
  const forEffects = features.find(hasEffects)?.effects.values() ?? [];
  const forStores = new Set([...forEffects].flatMap(({ packages = [] }) => packages));
  return [
    ...Array.from(forStores, (name) => ({ name, purpose: 'the purchases' })),
    ...forLogIns.map((name) => ({ name, purpose: `the log-in ${issuer}` })),
    ...(usesSmtp(mailerOf(features)) ? [{ name: FOR_MAILS, purpose: 'the mails' }] : []),
    ...DRIVERS.filter(({ scheme }) => addresses.some((address) => address.startsWith(scheme))),
  ];
}

/** A server loads the world file when it starts the world, and bakes the levels among these modules. */
export function levelPackages(sources: readonly { readonly url: string }[]): readonly NeededPackage[] {
  return packagesOfLevels(sources.map(({ url }) => url)).map((name) => ({ name, purpose: 'the levels' }));
}
