// The folder `keys/operator`: it has a certificate and a topology, but neither nodes nor `world.key`.
//
// Commands in that folder can't sign a call, and may not reach the nodes' ports. So they send each question to a
// supervisor over mutual TLS, and `relay.ts` answers there.
import { certifiedIn, OPERATOR } from '../../adapters/node/keys/certificates.ts';
import { namesIn } from '../../adapters/node/files/process-files.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import type { NodePlan } from '../../services/topology/topology.ts';
import { openOthers } from './far-world.ts';
import { addressesOf } from './machines.ts';
import { readJsonOf } from '../core/ask-node.ts';
import type { NodePage, RelayedAnswer, RelayedQuestion } from './relayed-questions.ts';
import { basePortOf, readPlaces } from '../core/topology-file.ts';
import { findWorld, TOPOLOGY_FILE, type World } from '../core/world-folder.ts';
import { trustedReports } from './certificate-rights.ts';

/** Allows for the round trip to the supervisor. */
export const TRAVEL_MS = 2_000;
/** A busy machine may miss one deadline. */
const TRIES_MAX = 3;

export function isOperatorsFolder(folder: string): boolean {
  const names = namesIn(folder);
  return !names.includes('world.json') && names.includes(TOPOLOGY_FILE) && certifiedIn(folder)[0] === OPERATOR;
}

/** Returns the world in this folder, or the world of an operator's folder. The latter has no local nodes. */
export function operatedWorld(folder: string): World | undefined {
  if (!isOperatorsFolder(folder)) return findWorld(folder);
  const topology = readPlaces(`${folder}/${TOPOLOGY_FILE}`);
  return { folder, topology, basePort: basePortOf(topology.nodes), here: [] };
}

export type Relayed =
  | { readonly kind: 'answered'; readonly value: unknown }
  /** No supervisor got the question. */
  | { readonly kind: 'nobody' }
  /** A supervisor may have got the question, and its answer is lost. */
  | { readonly kind: 'lost' };

/** Asks one supervisor. Throws `StartError` if it refuses, or if all that answer are too old. */
export async function relay(folder: string, question: RelayedQuestion, answerMs: number): Promise<Relayed> {
  const others = await openOthers(folder, []);
  if (others === undefined) return { kind: 'nobody' };
  const { caller, machines, topology } = others;
  try {
    const reports = trustedReports(topology, machines.reports);
    // Pick the first machine in topology order, like `askFar`.
    const host = addressesOf(topology).find((each) => reports.has(each.host))?.host;
    if (host === undefined) {
      machines.refuseTooOld();
      return { kind: 'nobody' };
    }
    const answer = (await machines.askOne(host, question, answerMs + TRAVEL_MS)) as RelayedAnswer | undefined;
    if (answer?.kind === 'refused') throw new StartError(answer.sentence);
    return answer === undefined ? { kind: 'lost' } : { kind: 'answered', value: answer.value ?? undefined };
  } finally {
    caller.close();
  }
}

/** Works like `relay`, for a read-only request. Also throws `StartError` if there is no answer. */
export async function relayedValue(folder: string, question: RelayedQuestion, answerMs: number): Promise<unknown> {
  for (let tries = 0; tries < TRIES_MAX; tries++) {
    const reply = await relay(folder, question, answerMs);
    if (reply.kind === 'answered') return reply.value;
  }
  throw new StartError('No machine of the world answers, so nothing was done. `bluemarble status` says why.');
}

/** Reads a public page of a node as JSON. Returns `undefined` if the node doesn't answer. */
export async function readNodePage(folder: string, node: NodePlan, path: NodePage, answerMs: number): Promise<unknown> {
  if (!isOperatorsFolder(folder)) return readJsonOf(node, path, answerMs);
  const reply = await relay(folder, { kind: 'relay-page', node: node.name, path, answerMs }, answerMs);
  return reply.kind === 'answered' ? reply.value : undefined;
}
