// Lists the optional packages that a game's servers load.
import { usesSmtp } from '../../adapters/mail/smtp.ts';
import type { Topology } from '../../services/topology/topology.ts';
import type { Mailer } from '../../wire/accounts/email.ts';
import type { LogIns } from '../../wire/accounts/log-ins.ts';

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
/** A running world finds none of these if it started without it. */
export const SERVER_PACKAGES: readonly string[] = [...FOR_LOG_INS, FOR_MAILS, ...DRIVERS.map(({ name }) => name)];

/** `topology` belongs to the project's world, if it has one. */
export function neededPackages(
  logIns: LogIns,
  topology: Topology | undefined,
  mailer?: Mailer,
): readonly NeededPackage[] {
  const addresses = [...Object.values(topology?.engines ?? {}), topology?.backup?.to].map(String);
  const issuer = Object.keys(logIns).find((name) => typeof logIns[name] === 'object');
  const forLogIns = issuer === undefined ? [] : FOR_LOG_INS;
  return [
    ...forLogIns.map((name) => ({ name, purpose: `the log-in ${issuer}` })),
    ...(usesSmtp(mailer) ? [{ name: FOR_MAILS, purpose: 'the mails' }] : []),
    ...DRIVERS.filter(({ scheme }) => addresses.some((address) => address.startsWith(scheme))),
  ];
}
