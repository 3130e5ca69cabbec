// Fetches the document engines that `crdt-contenders.ts` compares, and describes the parts of them that it uses.
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fetchPackages } from './fetch-packages.ts';

interface YjsDoc {
  clientID: number;
  getMap(name: string): Map<string, number>;
  on(event: 'update', listener: (update: Uint8Array) => void): void;
  off(event: 'update', listener: (update: Uint8Array) => void): void;
  transact(run: () => void): void;
}

interface Yjs {
  readonly Doc: new () => YjsDoc;
  applyUpdate(doc: YjsDoc, update: Uint8Array): void;
}

interface Counter {
  readonly value: number;
  increment(amount: number): void;
}

interface LoroDoc {
  setPeerId(id: bigint): void;
  getMap(name: string): { readonly size: number; set(key: string, value: unknown): void; delete(key: string): void };
  getCounter(name: string): Counter;
  oplogVersion(): unknown;
  commit(): void;
  export(options: { readonly mode: 'update'; readonly from: unknown }): Uint8Array;
  import(update: Uint8Array): unknown;
}

export interface AutomergeDoc {
  readonly all: Record<string, number>;
  readonly count: Counter;
}

interface Automerge {
  readonly Counter: new () => Counter;
  from(state: AutomergeDoc, actor: string): AutomergeDoc;
  save(doc: AutomergeDoc): Uint8Array;
  load(saved: Uint8Array, actor: string): AutomergeDoc;
  change(doc: AutomergeDoc, run: (draft: AutomergeDoc) => void): AutomergeDoc;
  getLastLocalChange(doc: AutomergeDoc): Uint8Array | undefined;
  applyChanges(doc: AutomergeDoc, changes: readonly Uint8Array[]): [AutomergeDoc];
}

const folder = fetchPackages(['yjs@13.6.33', 'loro-crdt@1.21.4', '@automerge/automerge@3.6.0']);
const load = createRequire(join(folder, 'package.json'));

export const Y = load('yjs') as Yjs;
export const Loro = load('loro-crdt') as { readonly LoroDoc: new () => LoroDoc };
export const Automerge = load('@automerge/automerge') as Automerge;
