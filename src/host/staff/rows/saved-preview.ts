// Keeps the preview of a restore, and how far the restore has got, in the world's folder.
//
// The files have digests in place of rows. The searched values may still be a player's, so previews expire.
// Invariant: one preview changes each row at most once, even if a player has undone the change since.
import { changedAtMs } from '../../../adapters/node/code/kept-copies.ts';
import {
  makeWithParents,
  namesIn,
  publishJson,
  readJson,
  removeFile,
  removeFolder,
} from '../../../adapters/node/files/process-files.ts';
import { digest, systemEntropy } from '../../../adapters/node/keys/secrets.ts';
import { StartError } from '../../../adapters/node/start-error.ts';
import { randomName } from '../../../services/backup/timeline.ts';
import type { RowValues } from '../../../wire/personal.ts';
import type { CommandPorts } from '../../core/commands.ts';
import { repeat } from '../../core/waits.ts';
import type { Difference } from './row-differences.ts';

const PREVIEWS = 'row-previews';
const PREVIEW_FILE = 'preview.json';
/** These are 96 bits. */
const DIGEST_LENGTH = 16;
/** A preview stays this long after it was made, or last sent a change. */
const KEPT_MS = 86_400_000;
const SWEEP_MS = 3_600_000;

export interface RestoreScope {
  /** Names the table as `feature.table`. */
  readonly table: string;
  readonly where: RowValues;
  readonly region: string | undefined;
  readonly address: string | undefined;
  readonly atMs: number | undefined;
}

interface Previewed extends RestoreScope {
  /** Has the digest of each change, by the digest of its row's name. */
  readonly changes: Readonly<Record<string, string>>;
}

interface CallNote {
  readonly state: 'sent' | 'done';
  readonly rows: readonly string[];
}

export class SavedPreview {
  readonly scope: RestoreScope;
  readonly #changes: ReadonlyMap<string, string>;
  readonly #folder: string;
  readonly #states = new Map<string, CallNote['state']>();

  /** Returns the preview's ID. */
  static save(worldFolder: string, scope: RestoreScope, rows: readonly Difference[]): string {
    const id = randomName(systemEntropy);
    const changes = Object.fromEntries(rows.map((row) => [short(row.name), changeDigest(row)]));
    makeWithParents(`${worldFolder}/${PREVIEWS}/${id}`);
    publishJson(`${worldFolder}/${PREVIEWS}/${id}`, PREVIEW_FILE, { ...scope, changes });
    return id;
  }

  /** Throws `StartError` if the folder has no such preview. */
  constructor(worldFolder: string, id: string) {
    this.#folder = `${worldFolder}/${PREVIEWS}/${encodeURIComponent(id)}`;
    const { changes, ...scope } = this.#read(PREVIEW_FILE) as Previewed;
    [this.scope, this.#changes] = [scope, new Map(Object.entries(changes))];
    for (const name of namesIn(this.#folder).filter((each) => /^call-\w+\.json$/.test(each))) {
      const { state, rows } = this.#read(name) as CallNote;
      for (const row of rows) this.#states.set(row, state);
    }
  }

  get size(): number {
    return this.#changes.size;
  }

  get doneCount(): number {
    return [...this.#states.values()].filter((state) => state === 'done').length;
  }

  /** `sent` means that an earlier run got no answer. `other` is a row that the preview didn't offer to change. */
  stateOf(row: Difference): CallNote['state'] | 'open' | 'changed' | 'other' {
    const name = short(row.name);
    const change = this.#changes.get(name);
    return change === undefined
      ? 'other'
      : (this.#states.get(name) ?? (change === changeDigest(row) ? 'open' : 'changed'));
  }

  /** Notes that these rows may change. Its result then notes those that have. */
  begin(rows: readonly Difference[]): (done: readonly Difference[]) => void {
    const file = `call-${randomName(systemEntropy, 8)}.json`;
    publishJson(this.#folder, file, { state: 'sent', rows: rows.map(({ name }) => short(name)) });
    return (done) => {
      const names = done.map(({ name }) => short(name));
      publishJson(this.#folder, file, { state: 'done', rows: names });
      for (const name of names) this.#states.set(name, 'done');
    };
  }

  #read(name: string): unknown {
    const found = readJson(this.#folder, name);
    if ('value' in found) return found.value;
    throw new StartError(
      `${this.#folder}/${name} can't be read, so nothing was changed. Previews last a day. Make a new one with --at.`,
    );
  }
}

/** Removes expired previews at once, and then hourly. */
export function sweepPreviews(worldFolder: string, { clock, terminal }: CommandPorts): { stop(): Promise<void> } {
  const all = `${worldFolder}/${PREVIEWS}`;
  return repeat(clock, SWEEP_MS, () => {
    try {
      for (const id of namesIn(all).filter((name) => /^[\da-f]{8}$/.test(name))) {
        if (changedAtMs(`${all}/${id}`) > clock.wallMs() - KEPT_MS) continue;
        // A preview that had lost only its notes would change rows a second time.
        removeFile(`${all}/${id}`, PREVIEW_FILE);
        removeFolder(`${all}/${id}`);
      }
    } catch (cause) {
      terminal.note(`Old previews can't be removed, and may have players' data. Delete ${all}. (${String(cause)})\n`);
    }
  });
}

function changeDigest({ edit }: Difference): string {
  return short(JSON.stringify(edit));
}

function short(text: string): string {
  return digest(text).slice(0, DIGEST_LENGTH);
}
