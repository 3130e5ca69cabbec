// Defines the requests that an operator's own computer sends to a supervisor, with their schemas.
//
// `operators-folder.ts` asks, and `relay.ts` answers. The two may run different releases, so only add fields.
import type { CodeOffer } from '../../adapters/node/code/code-pieces.ts';
import { integer, list, nullable, object, oneOf, type Schema, text } from '../../wire/schema.ts';

export const NODE_PAGES = ['/v1/status', '/v1/calls', '/v1/audit'] as const;
export type NodePage = (typeof NODE_PAGES)[number];

/** Nodes have stricter limits. These only keep nonsense out. */
const NAME_MAX = 256;
const TEXT_MAX = 4_000_000;
const FILES_MAX = 100_000;
const CALLS_MAX = 1_000;
const ANSWER_MS_MAX = 60_000;

const name = text(1, NAME_MAX);
const answerMs = integer(1, ANSWER_MS_MAX);

/** An operator's call to one region node. The supervisor signs it. */
export interface RelayedCall {
  readonly kind: 'relay-call';
  readonly node: string;
  readonly call: string;
  /** The query of the URL, without its question mark. */
  readonly query: string;
  readonly id: string;
  readonly body: string;
  readonly answerMs: number;
}

export interface RelayedPage {
  readonly kind: 'relay-page';
  readonly node: string;
  readonly path: NodePage;
  readonly answerMs: number;
}

/** Asks for the key of a service. `calls` is `null` for all calls of an operator. */
export interface RelayedServiceKey {
  readonly kind: 'relay-service-key';
  readonly name: string;
  readonly endsAtMs: number;
  readonly calls: readonly string[] | null;
}

/** Asks for a key for a person or a program. The key grants nothing until a call has registered it. */
export interface RelayedCallerKey {
  readonly kind: 'relay-caller-key';
  readonly name: string;
}

/** Lists code that is about to be published, by its hashes. The answer names the pieces that the supervisor lacks. */
export interface RelayedCodeOffer extends CodeOffer {
  readonly kind: 'relay-code-offer';
}

export interface RelayedCodePieces {
  readonly kind: 'relay-code-pieces';
  /** Each is in Base64. */
  readonly pieces: readonly string[];
}

export type RelayedQuestion =
  | RelayedCodeOffer
  | RelayedCodePieces
  | RelayedCall
  | RelayedPage
  | RelayedServiceKey
  | RelayedCallerKey;

export type RelayedAnswer =
  | { readonly kind: 'relayed'; readonly value?: unknown }
  | { readonly kind: 'refused'; readonly sentence: string };

export const relayedCall: Schema<RelayedCall> = object({
  kind: oneOf(['relay-call']),
  node: name,
  call: text(0, TEXT_MAX),
  query: text(0, TEXT_MAX),
  id: text(0, TEXT_MAX),
  body: text(0, TEXT_MAX),
  answerMs,
});

export const relayedPage: Schema<RelayedPage> = object({
  kind: oneOf(['relay-page']),
  node: name,
  path: oneOf(NODE_PAGES),
  answerMs,
});

export const relayedServiceKey: Schema<RelayedServiceKey> = object({
  kind: oneOf(['relay-service-key']),
  name,
  endsAtMs: integer(0, Number.MAX_SAFE_INTEGER),
  calls: nullable(list(name, CALLS_MAX)),
});

export const relayedCallerKey: Schema<RelayedCallerKey> = object({ kind: oneOf(['relay-caller-key']), name });

export const relayedCodeOffer: Schema<RelayedCodeOffer> = object({
  kind: oneOf(['relay-code-offer']),
  digest: name,
  files: list(object({ name, hash: name, pieces: list(name, FILES_MAX) }), FILES_MAX),
});

export const relayedCodePieces: Schema<RelayedCodePieces> = object({
  kind: oneOf(['relay-code-pieces']),
  pieces: list(text(0, TEXT_MAX), FILES_MAX),
});
