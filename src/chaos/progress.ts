// A drill while it goes on: a look at the world each second, and what `status` said was wrong meanwhile.
//
// `run.ts` looks from when the players come in until they leave.
import { pause } from '../crowd/insist.ts';
import type { NodeFacts, WorldView } from '../host/status/view.ts';

const LOOK_EVERY_MS = 1_000;

export function lookEverySecond(look: () => Promise<void>): { stop(): Promise<void> } {
  const over = new AbortController();
  const loop = async (): Promise<void> => {
    do await look();
    while (await pause(LOOK_EVERY_MS, over.signal));
  };
  const running = loop();
  return {
    stop: () => {
      over.abort();
      return running;
    },
  };
}

/** From when it was first seen to its end. */
export interface ReportedTrouble {
  readonly node: string;
  readonly about: string;
  /** As it was put last. */
  readonly text: string;
  readonly fromMs: number;
  /** `undefined` while it lasts. */
  readonly toMs: number | undefined;
}

type Look = Pick<WorldView, 'troubles'> & { readonly nodes: readonly Pick<NodeFacts, 'name' | 'cause'>[] };

export class ReportedTroubles {
  readonly #ended: ReportedTrouble[] = [];
  #standing: ReadonlyMap<string, ReportedTrouble> = new Map();

  /** In the order of their beginnings. */
  get all(): readonly ReportedTrouble[] {
    return [...this.#ended, ...this.#standing.values()].toSorted((a, b) => a.fromMs - b.fromMs);
  }

  /** Returns what is new, and what is over, in words. */
  note({ troubles, nodes }: Look, atMs: number): readonly string[] {
    const before = this.#standing;
    const ended = nodes.flatMap(({ name: node, cause: text }) => {
      return text === undefined ? [] : [{ node, about: 'its process', text }];
    });
    const now = new Map(
      [...troubles, ...ended].map(({ node, about, text }): [string, ReportedTrouble] => {
        const key = `${node} ${about}`;
        return [key, { node, about, text, fromMs: before.get(key)?.fromMs ?? atMs, toMs: undefined }];
      }),
    );
    const begun = [...now].filter(([key]) => !before.has(key)).map(([, trouble]) => trouble);
    const over = [...before].filter(([key]) => !now.has(key)).map(([, trouble]) => trouble);
    this.#ended.push(...over.map((trouble) => ({ ...trouble, toMs: atMs })));
    this.#standing = now;
    return [
      ...begun.map(({ node, text }) => `status names a trouble of ${node}: ${text}`),
      ...over.map(({ node, about }) => `status names it no more: ${about} of ${node}`),
    ];
  }
}
