// Uploads the files of a world that its logs need: the key, the code, the skips and `world.json`. It adds the
// charts' counts of players.
//
// `node-uploads.ts` calls it before each upload of entries. A node has code on its disk before it applies an entry that
// names that code. So the bucket has it before that entry. Without a change, a call only looks at three files' times.
import { sha256 } from '../../adapters/node/code/code-digest.ts';
import { changedAtMs, readKept } from '../../adapters/node/code/kept-copies.ts';
import { descriptionMark } from '../../adapters/node/code/kept-module.ts';
import { markOfKey, staffHalfOf } from '../../adapters/node/keys/world-key.ts';
import type { Bucket } from '../../runtime/ports.ts';
import { valueOf } from '../../services/backup/backup-error.ts';
import type { Topology } from '../../services/topology/topology.ts';
import { codeFolder, keptNames } from '../core/kept-code.ts';
import { keptPlayerDays } from '../core/kept-player-days.ts';
import { keptSkips, skipId } from '../core/kept-skips.ts';
import {
  CODE,
  CODE_FILES,
  factsFolder,
  KEYS,
  listNames,
  playerDaysFolder,
  putJson,
  skipsFolder,
  sortable,
} from './bucket-files.ts';
import type { NodeFacts, NotedFacts } from './node-facts.ts';

const FILES_AT_ONCE = 8;

export interface WorldUploadsOptions {
  readonly bucket: Bucket;
  readonly timeline: string;
  readonly key: Uint8Array | undefined;
  readonly facts: NodeFacts;
  topology(): Topology;
  /** Nodes connect only if they have the same skips. A node that is cut off may have one that the world never took. */
  seesMajority(): boolean;
}

export class WorldUploads {
  readonly #o: WorldUploadsOptions;
  #hasKey = false;
  /** The bucket has all code as of these times of its folders. */
  #codeTimes = '';
  #skipTimes = '';
  #lastFacts: NotedFacts | undefined;

  constructor(options: WorldUploadsOptions) {
    this.#o = options;
  }

  /** Throws if the bucket or the disk fails. Calls must not overlap. */
  async upload(): Promise<void> {
    const { facts, timeline, topology } = this.#o;
    const versions = facts.versions(timeline, topology());
    const folder = codeFolder(facts.worldFolder);
    // A description may come later than its code.
    const times = [folder, `${folder}/${versions.at(-1)?.digest}`].map(changedAtMs).join();
    if (!this.#hasKey) await this.#uploadKey();
    this.#hasKey = true;
    if (times !== this.#codeTimes) for (const home of facts.foldersWithCode()) await this.#uploadCode(home);
    if (times !== this.#codeTimes) await this.#uploadPlayerDays();
    this.#codeTimes = times;
    if (times !== this.#skipTimes && (await this.#uploadSkips())) this.#skipTimes = times;
    for (const version of versions.slice(versions.findIndex((each) => each === this.#lastFacts) + 1)) {
      await this.#uploadFacts(version);
      this.#lastFacts = version;
    }
  }

  /** A known key never becomes the newest again, so an old world can't bring a leaked key back. */
  async #uploadKey(): Promise<void> {
    const { bucket, key } = this.#o;
    if (key === undefined || staffHalfOf(key) === null) return;
    const [names, mark] = [await listNames(bucket, KEYS), markOfKey(key)];
    if (names.some((name) => name.endsWith(mark))) return;
    valueOf(await bucket.put(`${KEYS}${sortable(Number.parseInt(names.at(-1) ?? '0') + 1)}-${mark}`, key));
  }

  async #uploadCode(home: string): Promise<void> {
    const [{ bucket }, folder] = [this.#o, codeFolder(home)];
    const stored = new Set(await listNames(bucket, CODE));
    let hashes: Set<string> | undefined;
    for (const digest of keptNames(home)) {
      const version = `${digest}-${sha256(descriptionMark(folder, digest) ?? '').slice(0, 16)}`;
      if (stored.has(version)) continue;
      hashes ??= new Set(await listNames(bucket, CODE_FILES));
      const kept = await readKept(folder, digest);
      for (let at = 0; at < kept.files.length; at += FILES_AT_ONCE) {
        const files = kept.files.slice(at, at + FILES_AT_ONCE).filter(({ hash }) => hashes?.has(hash) !== true);
        await Promise.all(files.map(async ({ hash, bytes }) => valueOf(await bucket.put(CODE_FILES + hash, bytes))));
        for (const { hash } of files) hashes.add(hash);
      }
      await putJson(bucket, CODE + version, { ...kept, files: kept.files.map(({ name, hash }) => ({ name, hash })) });
    }
  }

  async #uploadPlayerDays(): Promise<void> {
    const { bucket, facts, timeline } = this.#o;
    const folder = playerDaysFolder(timeline);
    const kept = keptPlayerDays(codeFolder(facts.worldFolder));
    const stored = new Set(kept.length === 0 ? [] : await listNames(bucket, folder));
    const missing = kept.filter(({ day }) => !stored.has(String(day)));
    for (let at = 0; at < missing.length; at += FILES_AT_ONCE)
      await Promise.all(missing.slice(at, at + FILES_AT_ONCE).map((each) => putJson(bucket, folder + each.day, each)));
  }

  /** Returns whether the bucket has them all. */
  async #uploadSkips(): Promise<boolean> {
    const { bucket, facts, timeline, seesMajority } = this.#o;
    const skips = keptSkips(codeFolder(facts.worldFolder));
    if (skips.length === 0) return true;
    if (!seesMajority()) return false;
    const stored = new Set(await listNames(bucket, skipsFolder(timeline)));
    for (const skip of skips.filter((each) => !stored.has(skipId(each))))
      await putJson(bucket, skipsFolder(timeline) + skipId(skip), skip);
    return true;
  }

  /** Every node sees the same changes, and only the first one uploads each. */
  async #uploadFacts({ atMs, mark, json }: NotedFacts): Promise<void> {
    const [{ bucket }, folder] = [this.#o, factsFolder(this.#o.timeline)];
    const inForce = (await listNames(bucket, folder)).findLast((name) => Number.parseInt(name) <= atMs);
    if (inForce?.endsWith(mark) !== true) await putJson(bucket, `${folder}${sortable(atMs)}-${mark}`, json);
  }
}
