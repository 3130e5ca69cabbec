// Lists what a gateway may send to other nodes: it reads, logs players in, and acts for them.
//
// `peer-listener.ts` drops all else, such as staff calls, changes of the topology and replication.
// If the world's key has no staff half, gateways still make staff calls themselves, so only the topology is closed to them.
import type { NodeId } from '../../base/id.ts';
import { commandsWith } from '../../system/call-rights.ts';
import { decodeCommand } from '../../wire/calls/command.ts';
import type { LinkNews } from '../../wire/peers/link-news.ts';
import type { PeerMessage } from '../../wire/peers/peer.ts';
import { TELL_VISITS } from '../../wire/accounts/visit-calls.ts';
import { TOPOLOGY_FEATURE } from '../../wire/topology/topology-calls.ts';
import { GATHER } from '../../wire/zones/zones.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { findNode } from '../topology/topology.ts';
import { LOADS_TOPIC, SEATS_TOPIC } from '../../wire/peers/seat-requests.ts';
import { REALM_NAMES } from '../links/realm-names.ts';

/** The topic under which a gateway passes on a call of staff, with its key. */
export const OUTSIDE_CALL = 'outside-call';
/** The topic under which a gateway passes on a webhook, with its signature. */
export const WEBHOOK = 'webhook';

const MESSAGES = new Set<PeerMessage['kind']>([
  'beat',
  'space',
  'clock',
  'clock-asked',
  'release',
  'map',
  'room',
  'room-asked',
]);
const TOPICS: ReadonlySet<string> = new Set([OUTSIDE_CALL, WEBHOOK, SEATS_TOPIC, LOADS_TOPIC, REALM_NAMES]);
const NEWS = new Set<LinkNews['kind']>([
  'bye',
  'bye-heard',
  'stay',
  'subscribe',
  'seek',
  'survey-asked',
  'survey',
  'map-asked',
]);
/** The commands that a gateway makes in no player's name. */
const OWN_COMMANDS: ReadonlySet<string> = new Set([
  ...commandsWith('fromGateway'),
  // The engine writes these by hand.
  'shards.settle',
  GATHER.name,
  TELL_VISITS,
]);

/** Whether the node is a gateway in a world whose key has a staff half. Such a gateway keeps to these limits. */
export function isLimitedGateway({ topology, ports }: NodeSetting, node: NodeId): boolean {
  return ports.secrets.staff !== undefined && findNode(topology, node)?.isGateway === true;
}

/** Names the message if its sender may not send it. Throws `InvalidInputError` for an unreadable command. */
export function forbiddenIn(setting: NodeSetting, from: NodeId, message: PeerMessage): string | undefined {
  if (findNode(setting.topology, from)?.isGateway !== true || from === setting.node) return undefined;
  const beyond = beyondGateway(message);
  if (beyond === undefined || isLimitedGateway(setting, from)) return beyond;
  return beyond === `${TOPOLOGY_FEATURE}.write` ? beyond : undefined;
}

function beyondGateway(message: PeerMessage): string | undefined {
  if (message.kind === 'link') {
    const { news } = message;
    return NEWS.has(news.kind) || (news.kind === 'request' && TOPICS.has(news.topic)) ? undefined : news.kind;
  }
  if (message.kind !== 'ask') return MESSAGES.has(message.kind) ? undefined : message.kind;
  if (message.mode === 'query') return undefined;
  // Logs give a command in a player's name only that player's rights.
  const { player, call } = decodeCommand(message.body);
  return player > 0 || OWN_COMMANDS.has(call) ? undefined : call;
}
