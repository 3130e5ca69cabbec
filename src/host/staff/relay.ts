// A supervisor acts for an operator's own computer: it signs calls and keys, reads nodes' pages and keeps code.
//
// `run.ts` passes each question here. Only the holder of a certificate of the world, or the owner of its folder, can
// ask. The supervisor contacts only nodes of its own topology.
import { takeOffer, takePieces } from '../../adapters/node/code/code-pieces.ts';
import { StartError } from '../../adapters/node/start-error.ts';
import { InvalidInputError } from '../../base/errors.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { NodePlan } from '../../services/topology/topology.ts';
import { postSigned, serviceKeyOf } from './calls.ts';
import { codeFolder } from '../core/kept-code.ts';
import { newKey } from './keys.ts';
import { readJsonOf } from '../core/ask-node.ts';
import {
  type RelayedAnswer,
  relayedCall,
  relayedCallerKey,
  relayedCodeOffer,
  relayedCodePieces,
  relayedPage,
  relayedServiceKey,
} from '../machines/relayed-questions.ts';
import type { World } from '../core/world-folder.ts';

type Answering = (world: World, question: unknown, clock: Clock) => Promise<unknown>;

const ANSWERS: ReadonlyMap<unknown, Answering> = new Map(
  Object.entries<Answering>({
    async 'relay-call'(world, question, clock) {
      const call = relayedCall.parse(question, 'question');
      return postSigned(world.folder, nodeNamed(world, call.node), call, clock);
    },
    async 'relay-page'(world, question) {
      const { node, path, answerMs } = relayedPage.parse(question, 'question');
      return readJsonOf(nodeNamed(world, node), path, answerMs);
    },
    async 'relay-service-key'(world, question) {
      const { name, endsAtMs, calls } = relayedServiceKey.parse(question, 'question');
      return serviceKeyOf(world, { name, endsAtMs, calls: calls ?? undefined });
    },
    'relay-code-offer': async ({ folder }, question) =>
      takeOffer(codeFolder(folder), relayedCodeOffer.parse(question, 'question')),
    async 'relay-code-pieces'({ folder }, question) {
      const pieces = relayedCodePieces.parse(question, 'question').pieces.map((piece) => Buffer.from(piece, 'base64'));
      takePieces(codeFolder(folder), pieces);
      return null;
    },
    'relay-caller-key': async (world, question) => newKey(world, relayedCallerKey.parse(question, 'question').name),
  }),
);

/** Returns `undefined` for a question of another kind. */
export async function answerRelayed(world: World, question: unknown, clock: Clock): Promise<RelayedAnswer | undefined> {
  const answer = typeof question === 'object' && question !== null && 'kind' in question && ANSWERS.get(question.kind);
  if (!answer) return undefined;
  try {
    return { kind: 'relayed', value: await answer(world, question, clock) };
  } catch (cause) {
    // A full disk must not end the supervisor.
    if (cause instanceof Error && 'syscall' in cause)
      return { kind: 'refused', sentence: `A machine of the world can't do that: ${cause.message}.` };
    if (!(cause instanceof InvalidInputError || cause instanceof StartError)) throw cause;
    return { kind: 'refused', sentence: cause.message };
  }
}

function nodeNamed({ topology }: World, name: string): NodePlan {
  const node = topology.nodes.find((each) => each.name === name);
  if (node === undefined)
    throw new InvalidInputError(`The world has no node ${name}. \`bluemarble status\` lists its nodes.`);
  return node;
}
