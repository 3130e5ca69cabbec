// Answers an operator who invites machines, and a machine that presents its token.
//
// `machine-keeper.ts` calls it. The desk keeps nothing: the topology has each invitation, but never its secret.
import { hasFile } from '../../adapters/node/files/process-files.ts';
import type { Applicant } from '../../adapters/node/http/invite-server.ts';
import { takenPort, whyNotOwnAddress } from '../../adapters/node/http/listen.ts';
import { AUTHORITY_FILE, CERTS_FOLDER } from '../../adapters/node/keys/certificates.ts';
import {
  digestOfSecret,
  hasMachineAuthority,
  pinOf,
  readMachineAuthority,
} from '../../adapters/node/keys/machine-authority.ts';
import { loadWorldKey } from '../../adapters/node/keys/world-key.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { atHost } from '../../base/host.ts';
import {
  type AdmitMachine,
  HAS_OWN_CERTIFICATES,
  INVALID_TOKEN,
  invitationFor,
  type InviteMachines,
  inviteMachines,
  NO_HOST,
} from '../../services/changes/invited-machines.ts';
import {
  digestText,
  hostText,
  type LocalAddress,
  INVITATIONS_MAX,
  type Network,
  networkOf,
  trustedMachines,
} from '../../services/topology/network.ts';
import { awaitedHosts, restoreAwaiting } from '../../services/topology/realm-restores.ts';
import { OPERATOR_PORT, type Topology } from '../../services/topology/topology.ts';
import { integer, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';
import { answerChange, type ChangeAnswer, type GrowingWorld } from '../growth/change-desk.ts';
import { keepCertificates, machineAuthority } from '../machines/own-certificates.ts';
import { orRefuse } from '../core/refusals.ts';
import { replacementHindrance } from '../repair/replacing.ts';
import { KEY_FILE, type World } from '../core/world-folder.ts';

export const VALID_MS_MAX: number = 24 * 3_600_000;

export interface InviteQuestion {
  readonly kind: 'invite';
  /** This machine's address. Only the first invitation needs it. */
  readonly host: string | null;
  readonly machines: readonly { readonly host: string; readonly digest: string }[];
  readonly replaces: string | null;
  /** 0 cancels the machines' invitations. */
  readonly validMs: number;
  readonly by: string;
}

export type NotDone = Extract<ChangeAnswer, { kind: 'later' | 'refused' }>;

export type InviteAnswer =
  /** `hosts` lacks the machines that have joined before. `join` is the value for `up --join`. */
  | {
      readonly kind: 'invited';
      readonly join: string;
      readonly pin: string;
      readonly hosts: readonly string[];
      readonly endsAtMs: number;
      readonly playersPort?: number | undefined;
      readonly trustProxy?: readonly string[] | undefined;
    }
  | NotDone;

/** `key` is `world.key` in Base64. */
export type Admission = { readonly kind: 'admitted'; readonly topology: Topology; readonly key: string } | NotDone;

const inviteQuestion: Schema<InviteQuestion> = object({
  kind: oneOf(['invite']),
  host: nullable(hostText),
  machines: list(object({ host: hostText, digest: digestText }), INVITATIONS_MAX),
  replaces: nullable(hostText),
  validMs: integer(0, VALID_MS_MAX),
  by: text(0, 256),
});

/** Returns the port at which a machine takes tokens. */
export function invitePort(operatorPort: number = OPERATOR_PORT): number {
  return operatorPort - 1;
}

/** Throws `StartError` for what the operator must change. */
export async function answerInvite(world: GrowingWorld, local: World, asked: unknown): Promise<InviteAnswer> {
  const question = orRefuse(
    () => inviteQuestion.parse(asked, 'invitation'),
    (why) => `Nothing was changed: ${why}.`,
  );
  const { folder, topology } = local;
  const { replaces, by } = question;
  const opening = networkOf(topology) === undefined ? await planOpening(world, local, question) : null;
  if (typeof opening === 'string') return { kind: 'later', sentence: opening };
  const own = opening?.machines[0] ?? ownMachine(local, question);
  const endsAtMs = question.validMs && world.clock.wallMs() + question.validMs;
  const terms = { endsAtMs, inviter: own.host, replaces, isAccepted: false };
  const invitations = question.machines.map((machine) => ({ ...machine, ...terms }));
  const change: InviteMachines = { kind: 'invite-machines', opening, invitations };
  const planned = inviteMachines.edit(topology, change, { running: [] });
  if (typeof planned === 'string') throw new StartError(planned);
  const hindrance = await whyNotReplace(world, replaces);
  if (hindrance !== undefined) return { kind: 'refused', sentence: hindrance };
  if (opening !== null) {
    // Each node needs its certificate in the moment in which it adopts the topology.
    await keepCertificates({ folder, topology: planned, here: planned.nodes.map(({ name }) => name) });
  }
  const answer = await answerChange(world, { kind: 'wish', wish: change, by });
  if ('sentence' in answer) return answer;
  const digests = planned.network?.invitations.map(({ digest }) => digest) ?? [];
  const hosts = invitations.filter(({ digest }) => digests.includes(digest)).map(({ host }) => host);
  const join = topology.operatorPort === undefined ? own.host : atHost(own.host, topology.operatorPort);
  return { kind: 'invited', join, pin: pinOf(own.authority), hosts, endsAtMs };
}

/** A wrong token costs no poll and no entry in a log. */
export async function answerApplicant(world: GrowingWorld, folder: string, applicant: Applicant): Promise<Admission> {
  const { authority, secret } = applicant;
  const change: AdmitMachine = {
    kind: 'admit-machine',
    digest: digestOfSecret(secret),
    authority,
    nowMs: world.clock.wallMs(),
  };
  const invitation = invitationFor(world.topology(), change);
  if (invitation === undefined) return { kind: 'refused', sentence: invalidToken(world.topology(), applicant) };
  const { host, replaces, isAccepted } = invitation;
  if (!applicant.isAt(host)) return { kind: 'refused', sentence: `This token works only from the address ${host}.` };
  const hindrance = isAccepted ? undefined : await whyNotReplace(world, replaces);
  if (hindrance !== undefined) return { kind: 'later', sentence: hindrance };
  const answer = await answerChange(world, { kind: 'wish', wish: change, by: host });
  if ('sentence' in answer) return { kind: 'later', sentence: answer.sentence };
  const topology = world.topology();
  if (!trustedMachines(topology).some((machine) => machine.authority === authority))
    return { kind: 'later', sentence: `${invitation.inviter} doesn't have the new topology yet.` };
  if (!isAccepted) world.event(`${host} has joined the world`);
  return { kind: 'admitted', topology, key: Buffer.from(loadWorldKey(`${folder}/${KEY_FILE}`)).toString('base64') };
}

/** A machine that a realm's restore awaits got its token from that command. */
function invalidToken(topology: Topology, { isAt }: Applicant): string {
  const hosts = awaitedHosts(topology).filter((host) => isAt(host));
  const awaited = topology.nodes.filter(({ host }) => hosts.includes(host));
  const realms = new Set(awaited.flatMap(({ id }) => restoreAwaiting(topology, id)?.realm ?? []));
  if (realms.size === 0) return INVALID_TOKEN;
  // A machine with a DNS name could be at any address, so several restores may fit.
  const realm = realms.size === 1 ? [...realms].join() : 'REALM';
  return `This token is wrong, used or expired. Run \`bluemarble realm restore ${realm} --accept-loss\` again on a machine of the world, and use its new lines.`;
}

/** Returns a sentence if a later attempt may succeed. */
async function planOpening(
  world: GrowingWorld,
  { folder, topology, here }: World,
  { host, validMs }: InviteQuestion,
): Promise<Network | string> {
  const hasOthers = hasFile(`${folder}/${CERTS_FOLDER}/${AUTHORITY_FILE}`) && !hasMachineAuthority(folder);
  if (here !== undefined || hasOthers) throw new StartError(HAS_OWN_CERTIFICATES);
  if (validMs === 0) throw new StartError('This world has invited no machine.');
  if (host === null) throw new StartError(NO_HOST);
  const why = await whyNotOwnAddress(host);
  if (why !== undefined) throw new StartError(`Nothing was changed, because ${why.message}. Correct --host.`);
  await world.view({ isPatient: true });
  const localAddresses: LocalAddress[] = [];
  for (const { name: node, kind, host: local, httpPort } of topology.nodes) {
    const status = world.latest?.().statuses.get(node);
    if (status === undefined) return `Nothing was changed, because ${node} doesn't answer. See \`bluemarble status\`.`;
    if (kind === 'region') localAddresses.push({ node, host: local, port: httpPort, isPublic: false });
    if (status.playersPort !== undefined)
      localAddresses.push({ node, host: local, port: status.playersPort, isPublic: true });
  }
  const { operatorPort = OPERATOR_PORT } = topology;
  const ports = [
    ...topology.nodes.flatMap((node) => [node.httpPort, node.peerPort]),
    ...localAddresses.map(({ port }) => port),
  ];
  const taken = await takenPort(host, [operatorPort, invitePort(operatorPort), ...ports]);
  if (taken !== undefined)
    throw new StartError(
      `Nothing was changed, because ${atHost(host, taken)} is in use. Stop the program that listens there.`,
    );
  const { certificate: authority } = await machineAuthority(folder, host);
  return { machines: [{ host, authority }], invitations: [], successions: [], localAddresses };
}

function ownMachine({ folder, topology }: World, { host }: InviteQuestion): Network['machines'][number] {
  const certificate = readMachineAuthority(folder)?.certificate;
  const own = trustedMachines(topology).find(({ authority }) => authority === certificate);
  if (own === undefined)
    throw new StartError(
      "This machine has its certificates from `bluemarble world certs`, so it can't invite. Use one that was invited.",
    );
  if (host !== null && host !== own.host)
    throw new StartError(`This machine has the address ${own.host}. Leave --host out.`);
  return own;
}

/** A machine is replaced only if `bluemarble node replace` would replace each of its nodes. */
async function whyNotReplace(world: GrowingWorld, lost: string | null): Promise<string | undefined> {
  const nodes = world.topology().nodes.filter(({ host }) => host === lost);
  return (await Promise.all(nodes.map(({ name }) => replacementHindrance(world, name)))).find(Boolean)?.sentence;
}
