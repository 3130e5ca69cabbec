// What a log asks of one member of an etcd, whichever way it is asked.
//
// `etcd-members.ts` asks; `etcd-grpc.ts` carries it, or `etcd-gateway.ts` where the driver of gRPC is not installed.
// Source for a full etcd: `quotaKVServer.Txn` and `quotaApplierV3.Txn` in etcd's code.
import type { Server } from '../../base/engine-address.ts';

/**
 * - `away`: the member wasn't asked.
 * - `refused`: it did nothing. `stranger`: it did nothing, because of the user.
 * - `lost`: it may have done it, or may still do it.
 * - `full`: it may have done it, and won't do it later. etcd stores the write that exceeds its quota, and then reports "no space".
 */
export type EtcdAnswer<Value> =
  | { readonly kind: 'reply'; readonly value: Value }
  | { readonly kind: 'away' | 'lost' | 'full' | 'refused' | 'stranger'; readonly why: string };

export interface EtcdWire {
  version(member: Server, asked: RequestOptions): Promise<EtcdAnswer<string>>;
  /** Answers with a token, which proves from then on who asks. */
  logIn(member: Server, user: EtcdUser, asked: RequestOptions): Promise<EtcdAnswer<string>>;
  transact(member: Server, transaction: EtcdTransaction, asked: RequestOptions): Promise<EtcdAnswer<EtcdOutcome>>;
  /** One step outside a transaction. A full etcd refuses every transaction, even one that only reads, but serves these. */
  perform(member: Server, step: LoneStep, asked: RequestOptions): Promise<EtcdAnswer<readonly Uint8Array[]>>;
  close(): void;
}

export interface RequestOptions {
  readonly token: string | undefined;
  readonly patienceMs: number;
}

export interface EtcdUser {
  readonly name: string;
  readonly password: string;
}

/** `range`: the values from `key` up to before `end`, in the order of their keys; without `end`, that of `key`. */
export type EtcdStep =
  | { readonly kind: 'range'; readonly key: string; readonly end?: string; readonly limit?: number }
  | { readonly kind: 'put'; readonly key: string; readonly value: Uint8Array }
  | { readonly kind: 'remove'; readonly key: string; readonly end: string };

/** A step that needs no space. */
export type LoneStep = Exclude<EtcdStep, { readonly kind: 'put' }>;

export interface EtcdTransaction {
  /** What must be stored there for `steps`; `undefined` as `value`: nothing. */
  readonly when?: { readonly key: string; readonly value: Uint8Array | undefined };
  readonly steps: readonly EtcdStep[];
  readonly otherwise?: readonly EtcdStep[];
}

export interface EtcdOutcome {
  /** Whether `steps` is done, and not `otherwise`. */
  readonly isMet: boolean;
  /** What each step found. */
  readonly found: readonly (readonly Uint8Array[])[];
}

/** Status codes of gRPC, which the gateway repeats. After any other code, the request may have been done. */
const FAILURES: ReadonlyMap<number, 'stranger' | 'full' | 'refused'> = new Map([
  [3, 'stranger'], // invalid argument
  [7, 'stranger'], // permission denied
  [8, 'full'], // resource exhausted
  [12, 'refused'], // unimplemented
  [16, 'stranger'], // unauthenticated
]);

export function failureOf(code: number, why: string): EtcdAnswer<never> {
  return { kind: FAILURES.get(code) ?? 'lost', why };
}
