// One machine's part in a backup: its nodes stand still together, and their files are set apart.
//
// `run.ts` has one and hands it the questions of `take.ts`, from this machine or another. In order: `hold` stops the
// nodes, `cut` sets their files apart, `release` lets the nodes go on, `read` gives the files away, `drop` forgets them.
// Between these, `keep` says that the command is still alive, and `hash` names the contents of the code's files.
// Invariants: nodes stand still for no longer than `HOLD_MS_MAX`, whoever dies meanwhile; a cut counts only if they stood
// still all the time, which `release` returns.
import { fileHasher } from '../../adapters/node/code/shared-files.ts';
import { canPauseProcesses, signalProcess } from '../../adapters/node/processes/children.ts';
import { type CutFile, cutFolders, readPiece } from '../../adapters/node/files/backup-files.ts';
import { guardPaused } from '../../adapters/node/processes/pause-guard.ts';
import { namesIn, removeFolder } from '../../adapters/node/files/process-files.ts';
import type { Clock } from '../../runtime/ports.ts';
import type { NodeFacts } from '../status/view.ts';
import { waitFor } from '../core/waits.ts';

/** Links are given up after a second of silence, and players notice each tenth. */
export const HOLD_MS_MAX = 5_000;
/** If nobody asks for the files of a backup for so long, the process that takes it is dead. */
export const KEPT_MS_MAX = 600_000;
/** A backup whose command was silent for so long gives way to a new one. A live command asks every few seconds. */
export const SILENT_MS_MAX = 15_000;
export const PIECE_BYTES: number = 8 * 1024 * 1024;
/** What the logs of a studio's features are replayed with. */
export const CODE = 'code';
/** In the world's folder. */
const SET_APART = '.backup';
/** The supervisor answers others after this many files. */
const HASHED_AT_ONCE = 64;

export interface PartQuestion {
  readonly kind: 'backup';
  readonly step: 'hold' | 'cut' | 'release' | 'read' | 'keep' | 'hash' | 'drop';
  /** Of this backup: a second one that is started meanwhile has another. */
  readonly id: string;
  /** Of `read`: the file, and from which byte on. */
  readonly path?: string;
  readonly from?: number;
}

export type PartAnswer =
  /** Of `hold`: the nodes whose folders are here. */
  | { readonly kind: 'held'; readonly nodes: readonly string[] }
  /** `folder`: where the files are, for whoever is on the same machine. */
  | { readonly kind: 'cut'; readonly folder: string; readonly files: readonly CutFile[] }
  | { readonly kind: 'released'; readonly heldMs: number }
  /** In base64; empty at the end. */
  | { readonly kind: 'piece'; readonly bytes: string }
  /** It has the SHA-256 of each file of code, by path. */
  | { readonly kind: 'hashes'; readonly hashes: Readonly<Record<string, string>> }
  | { readonly kind: 'kept' }
  | { readonly kind: 'dropped' }
  /** `isBusy`: another backup is being taken, or its command was killed a moment ago. */
  | { readonly kind: 'refused'; readonly sentence: string; readonly isBusy?: boolean };

export interface PartOptions {
  /** The world's. */
  readonly folder: string;
  readonly clock: Clock;
  /** Of the nodes that run on this machine. */
  facts(): readonly NodeFacts[];
}

interface Hold {
  readonly id: string;
  readonly pids: readonly number[];
  readonly sinceMs: number;
  readonly cancel: () => void;
  readonly dismissGuard: () => void;
}

export class BackupPart {
  readonly #o: PartOptions;
  #hold: Hold | undefined;
  /** Whose files are set apart, and which. */
  #kept: { readonly id: string; files: readonly CutFile[] } | undefined;
  #forget: () => void = () => {};
  /** When the command last asked for the kept files. */
  #askedAtMs = 0;

  constructor(options: PartOptions) {
    this.#o = options;
  }

  /** Once the folder is this supervisor's: removes what one that was killed has left. */
  start(): void {
    removeFolder(this.#folder);
  }

  /** `undefined` for a question that is something else. */
  async answer(asked: unknown): Promise<PartAnswer | undefined> {
    if (typeof asked !== 'object' || asked === null || !('kind' in asked) || asked.kind !== 'backup') return undefined;
    const { step, id, path = '', from = 0 } = asked as PartQuestion;
    if (this.#kept?.id === id) this.#keep(id);
    if (step === 'keep' && this.#kept?.id === id) return { kind: 'kept' };
    if (step === 'hold') return this.#holdAll(id);
    if (step === 'cut' && this.#hold?.id === id) return this.#cut(id);
    if (step === 'release') return this.#release(id);
    if (step === 'read' && this.#kept?.id === id) return this.#read(path, from);
    if (step === 'hash' && this.#kept?.id === id) return this.#hashCode(id, this.#kept.files);
    if (step === 'drop') return this.#drop(id);
    return refused('the nodes went on before their files were copied');
  }

  stop(): void {
    if (this.#hold !== undefined) this.#release(this.#hold.id);
    if (this.#kept !== undefined) this.#drop(this.#kept.id);
  }

  get #folder(): string {
    return `${this.#o.folder}/${SET_APART}`;
  }

  #holdAll(id: string): PartAnswer {
    const { clock, facts, folder } = this.#o;
    if (this.#kept !== undefined && clock.monotonicMs() - this.#askedAtMs >= SILENT_MS_MAX) this.#drop(this.#kept.id);
    if (this.#hold !== undefined || this.#kept !== undefined)
      return { kind: 'refused', sentence: 'another backup is being taken', isBusy: true };
    const there = namesIn(folder);
    // A node that an operator has paused stands still already, and must stay so.
    const pids = facts().flatMap(({ pid, condition }) => (pid === undefined || condition === 'paused' ? [] : pid));
    if (pids.length > 0 && !canPauseProcesses()) return refused("Windows can't pause the nodes: use `backup --to`");
    const dismissGuard = guardPaused(pids);
    for (const pid of pids) signalProcess(pid, 'SIGSTOP');
    const sinceMs = clock.monotonicMs();
    const cancel = clock.wakeAt(sinceMs + HOLD_MS_MAX, () => void this.#release(id));
    this.#hold = { id, pids, sinceMs, cancel, dismissGuard };
    return { kind: 'held', nodes: facts().flatMap(({ name }) => (there.includes(name) ? name : [])) };
  }

  async #cut(id: string): Promise<PartAnswer> {
    const { facts, folder } = this.#o;
    const here = facts().map(({ name }) => name);
    const kept = { id, files: [] as readonly CutFile[] };
    this.#kept = kept;
    this.#keep(id);
    try {
      const names = namesIn(folder).filter((name) => name === CODE || here.includes(name));
      kept.files = await cutFolders(folder, names, this.#folder);
      return { kind: 'cut', folder: this.#folder, files: kept.files };
    } catch (cause) {
      return refused(`the files can't be copied (${cause instanceof Error ? cause.message : String(cause)})`);
    }
  }

  #keep(id: string): void {
    const { clock } = this.#o;
    this.#askedAtMs = clock.monotonicMs();
    this.#forget();
    this.#forget = clock.wakeAt(this.#askedAtMs + KEPT_MS_MAX, () => void this.#drop(id));
  }

  #release(id: string): PartAnswer {
    const { clock, facts } = this.#o;
    const hold = this.#hold;
    if (hold?.id !== id)
      return refused(`the nodes went on after ${HOLD_MS_MAX / 1_000} s, because the disk was too slow`);
    this.#hold = undefined;
    hold.cancel();
    const now = facts().flatMap(({ pid }) => pid ?? []);
    for (const pid of hold.pids) signalProcess(pid, 'SIGCONT');
    hold.dismissGuard();
    const areSame = now.every(
      (pid) => hold.pids.includes(pid) || facts().some((each) => each.pid === pid && each.condition === 'paused'),
    );
    if (!areSame) return refused('a node started meanwhile');
    return { kind: 'released', heldMs: clock.monotonicMs() - hold.sinceMs };
  }

  #read(path: string, from: number): PartAnswer {
    if (this.#kept?.files.some((file) => file.path === path) !== true || !Number.isSafeInteger(from) || from < 0) {
      return refused(`the backup has no file ${JSON.stringify(path)}`);
    }
    return { kind: 'piece', bytes: readPiece(`${this.#folder}/${path}`, from, PIECE_BYTES).toString('base64') };
  }

  async #hashCode(id: string, files: readonly CutFile[]): Promise<PartAnswer> {
    const { clock } = this.#o;
    const [hashOf, hashes] = [fileHasher(), new Map<string, string>()];
    for (const { path } of files.filter(isCode)) {
      if (hashes.size % HASHED_AT_ONCE === 0) await waitFor(clock, 0).over;
      if (this.#kept?.id !== id) return refused('the backup has ended');
      hashes.set(path, hashOf(`${this.#folder}/${path}`));
    }
    return { kind: 'hashes', hashes: Object.fromEntries(hashes) };
  }

  #drop(id: string): PartAnswer {
    if (this.#kept?.id === id) {
      this.#forget();
      this.#kept = undefined;
      removeFolder(this.#folder);
    }
    return { kind: 'dropped' };
  }
}

export function isCode({ path }: CutFile): boolean {
  return path.split(/[/\\]/)[0] === CODE;
}

function refused(sentence: string): PartAnswer {
  return { kind: 'refused', sentence };
}
