// Carries the calls of staff and programs from a gateway to a region node, which can check their keys.
//
// `region-node.ts` opens it. A gateway lacks the staff half of the world's key, so it decides nothing about these calls.
import type { NodeId } from '../../base/id.ts';
import { isLinked } from '../../runtime/ports.ts';
import { isTooDeep } from '../../wire/json-checks.ts';
import type { OutsideCall, StaffAnswer } from '../../wire/staff/outside-call.ts';
import { isLimitedGateway, OUTSIDE_CALL } from '../gateway/gateway-rights.ts';
import type { NodeSetting } from '../core/node-role.ts';
import { type OutsideCalls, WHEREABOUTS } from './outside-calls.ts';
import { readKey } from './service-key.ts';
import type { LinkedSetting } from '../links/node-links.ts';

/** A region node gives up on its logs before this. */
export const ANSWER_MS_MAX = 30_000;
const UNAVAILABLE: StaffAnswer = { kind: 'unavailable', retryAfterMs: 250 };

type Ask = OutsideCalls['ask'];

/** Returns the function that answers calls from outside at this node. */
export function withForwardedCalls(setting: LinkedSetting, askHere: Ask): Ask {
  const { requests } = setting.links;
  if (!isLimitedGateway(setting, setting.node)) {
    requests.serve(OUTSIDE_CALL, async (body) => encode(await askHere(decode(body) as OutsideCall)));
    return askHere;
  }
  return async (asked) => {
    if (isTooDeep(asked.args) || isAboutOwnPlayers(setting, asked)) return askHere(asked);
    const to = checkerOf(setting);
    if (to === undefined || requests.isFull) return UNAVAILABLE;
    const reply = await requests.ask(to, OUTSIDE_CALL, encode(asked), ANSWER_MS_MAX);
    return reply === undefined ? { kind: 'uncertain' } : (decode(reply) as StaffAnswer);
  };
}

/** `player who` asks each gateway with a key from the shared half. That key opens nothing else. */
function isAboutOwnPlayers({ ports, topology }: NodeSetting, { call, confirms, key }: OutsideCall): boolean {
  return (
    call === WHEREABOUTS &&
    confirms === undefined &&
    readKey({ ...ports.secrets, staff: null }, key, topology.salts) !== undefined
  );
}

/** Prefers a node with an open link, and spreads the gateways over those. */
export function checkerOf({ topology, node, ports: { peers } }: NodeSetting): NodeId | undefined {
  const reachable = [...new Set(topology.regions.flatMap(({ copies }) => copies))].filter((id) => peers.connected(id));
  const linked = reachable.filter((id) => isLinked(peers, id));
  const best = linked.length > 0 ? linked : reachable;
  return best[node % best.length];
}

function encode(value: OutsideCall | StaffAnswer): Uint8Array {
  return new TextEncoder().encode(JSON.stringify(value));
}

function decode(bytes: Uint8Array): unknown {
  return JSON.parse(new TextDecoder().decode(bytes));
}
